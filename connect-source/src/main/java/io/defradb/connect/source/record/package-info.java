/**
 * Converts entries of the node's change feed to Kafka Connect source records: schemas, envelopes,
 * values. The package performs no I/O.
 */
@NullMarked
package io.defradb.connect.source.record;

import org.jspecify.annotations.NullMarked;
