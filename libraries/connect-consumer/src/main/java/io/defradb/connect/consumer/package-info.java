/**
 * The rules that keep a copy of a collection correct, for every writer that reads the topics of the
 * DefraDB source connector. {@link io.defradb.connect.consumer.SnapshotCoverage} says which rows a
 * snapshot lacks, and {@link io.defradb.connect.consumer.Broker} asks Kafka about a topic.
 */
@NullMarked
package io.defradb.connect.consumer;

import org.jspecify.annotations.NullMarked;
