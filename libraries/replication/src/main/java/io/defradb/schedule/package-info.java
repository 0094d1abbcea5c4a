/**
 * Decides when the background work of replication and fleets runs. A {@link Scheduler} creates a
 * {@link Task} for each job and peer, and a {@link io.defradb.retry.Backoff} delays its retries.
 */
@NullMarked
package io.defradb.schedule;

import org.jspecify.annotations.NullMarked;
