/**
 * Checks that a peer and this node really hold what their flows should have brought them, and
 * repairs what is missing. The entry point is {@link PeerChecks}; {@link SelfChecks} runs it
 * periodically.
 *
 * <p>A check has two stages. Fingerprints of ranges exclude the documents that are equal. The node
 * then names each remaining document to the peer, and a {@code Verdict} compares the two copies.
 */
@NullMarked
package io.defradb.replication.job.check;

import org.jspecify.annotations.NullMarked;
