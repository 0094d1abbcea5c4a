/**
 * Commands (signals) from operators to a running Kafka source connector, read from a topic, a file
 * or JMX, with Debezium's names and formats. Entry point: {@link
 * io.defradb.connect.source.signal.SignalReader}. The package does not use the node.
 */
@NullMarked
package io.defradb.connect.source.signal;

import org.jspecify.annotations.NullMarked;
