/**
 * Writes the Kafka sink's batches of document operations to a DefraDB node: in order for each
 * partition, with retries, without blocking the caller.
 */
@NullMarked
package io.defradb.connect.sink.write;

import org.jspecify.annotations.NullMarked;
