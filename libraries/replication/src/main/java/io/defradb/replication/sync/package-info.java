/**
 * Implements the sync of an embedded database. Each peer has a thread that connects, pulls changes
 * and configures the replicator that pushes. The entry point is {@link
 * io.defradb.replication.sync.EmbeddedSyncProvider}.
 */
@NullMarked
package io.defradb.replication.sync;

import org.jspecify.annotations.NullMarked;
