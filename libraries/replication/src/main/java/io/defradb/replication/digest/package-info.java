/**
 * Computes hashes of the heads (newest commits) of documents: per collection, for users to compare,
 * and per ID range, for two nodes to find differing documents. The entry point is {@link
 * io.defradb.replication.digest.HeadSets}.
 */
@NullMarked
package io.defradb.replication.digest;

import org.jspecify.annotations.NullMarked;
