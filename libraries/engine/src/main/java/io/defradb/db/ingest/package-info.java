/**
 * Applies batches of records from partitioned external sources, such as Kafka topics, to documents,
 * each record exactly once. It covers stored offsets, documents identified by business keys, and
 * their generations ({@code docs/reference/ingest.md}). The entry point is {@link
 * io.defradb.db.ingest.Ingest}, and {@link io.defradb.db.ingest.ClientIngest} for clients that
 * write offline. This package must not know HTTP or Kafka.
 */
@NullMarked
package io.defradb.db.ingest;

import org.jspecify.annotations.NullMarked;
