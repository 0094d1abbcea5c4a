/**
 * Computes hashes of the heads (newest commits) of documents: per collection, for users to compare,
 * and per ID range, for two nodes to find differing documents. The entry point is {@link
 * io.defradb.replication.gate.digest.HeadSets}.
 *
 * <ul>
 *   <li>A <em>chain</em> is the commit history of one document, or that of a branchable collection.
 *   <li>A <em>sum</em> adds up the hashes of the heads of a range of chains. Only sums are stored.
 *   <li>A <em>fingerprint</em> is the short form of a range's sum that is sent to peers.
 *   <li>A <em>digest</em> is the form of a whole collection's sum that is shown to users.
 * </ul>
 */
@NullMarked
package io.defradb.replication.gate.digest;

import org.jspecify.annotations.NullMarked;
