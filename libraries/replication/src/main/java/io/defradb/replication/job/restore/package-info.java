/**
 * Fetches back the commits that a node has lost by a restore from an older copy, from the targets
 * of its replicators. The entry point is {@link io.defradb.replication.job.restore.CommitRecovery}.
 * It also fetches the commits of the devices that a device replaces, and examines those that
 * devices return to a hub. Must not fetch what other nodes have written to those targets.
 */
@NullMarked
package io.defradb.replication.job.restore;

import org.jspecify.annotations.NullMarked;
