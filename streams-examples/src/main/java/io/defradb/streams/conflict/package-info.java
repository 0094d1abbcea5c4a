/**
 * A Kafka Streams example that reports conflicts between concurrent writes to DefraDB documents.
 * Reads commits, and writes an event for each value that a concurrent write replaced, and the
 * number of conflicts between each two authors.
 */
@NullMarked
package io.defradb.streams.conflict;

import org.jspecify.annotations.NullMarked;
