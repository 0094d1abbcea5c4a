/**
 * Pushes commits reliably to configured peers, tracking for each a position in the node's commit
 * log and a bounded set of unacknowledged documents. The entry point is {@link Replicators}. Must
 * not depend on how a commit reaches a peer, only on the rule that a response means that it is
 * stored there.
 */
@NullMarked
package io.defradb.replication.job.replicator;

import org.jspecify.annotations.NullMarked;
