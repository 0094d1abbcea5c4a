/**
 * Converts the keys, values and change event envelopes of Kafka Connect records to the sink's write
 * operations on DefraDB documents. The package uses neither network nor clock.
 */
@NullMarked
package io.defradb.connect.sink.mapping;

import org.jspecify.annotations.NullMarked;
