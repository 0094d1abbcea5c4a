/**
 * Implements the sync of an embedded database. Each peer has a thread that connects, pulls changes
 * and configures the replicator that pushes. The entry point is {@link
 * io.defradb.replication.service.sync.EmbeddedSyncProvider}.
 */
@NullMarked
package io.defradb.replication.service.sync;

import org.jspecify.annotations.NullMarked;
