/**
 * A Kafka Streams example that writes rows with fixed columns from a topic of documents whose
 * schema changes over time. Records written before and after patches of the collection become rows
 * that one reader understands.
 */
@NullMarked
package io.defradb.streams.evolve;

import org.jspecify.annotations.NullMarked;
