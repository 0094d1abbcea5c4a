package io.defradb.db.ingest;

import java.time.Instant;

/**
 * The offset up to which the records of an external source's partition, such as a Kafka topic
 * partition, have been applied to the database.
 *
 * @param digest of the record at {@code offset}, in a form that only the sender knows; empty: none
 */
public record StoredPosition(SourcePartition partition, long offset, String digest, Instant time) {}
