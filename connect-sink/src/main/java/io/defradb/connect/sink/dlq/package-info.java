/**
 * Dead letter queue handling for records that the Kafka sink cannot write: they are reported with
 * the node's error, or the task fails.
 */
@NullMarked
package io.defradb.connect.sink.dlq;

import org.jspecify.annotations.NullMarked;
