/**
 * A Kafka Streams example that sums the counter fields of DefraDB documents by group, as for a
 * fleet of devices. Reads documents with counters and writes one row of sums for each group, which
 * stays exact after crashes and repeated deliveries.
 */
@NullMarked
package io.defradb.streams.fleet;

import org.jspecify.annotations.NullMarked;
