/**
 * Streams the node's change feed to the Kafka source task, prefetching complete transactions with
 * bounded memory.
 */
@NullMarked
package io.defradb.connect.source.stream;

import org.jspecify.annotations.NullMarked;
