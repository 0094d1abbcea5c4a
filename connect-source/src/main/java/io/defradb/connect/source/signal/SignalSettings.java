package io.defradb.connect.source.signal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The settings of the channels (Kafka topic, file, JMX) through which the source connector receives
 * operator commands (signals). Immutable.
 *
 * @param channels any of {@code kafka}, {@code file}, {@code jmx}; empty = none
 * @param prefix topic prefix, which identifies the source in signals
 * @param consumer settings of the topic's consumer
 */
public record SignalSettings(
    Set<String> channels,
    String prefix,
    String topic,
    String bootstrapServers,
    Map<String, Object> consumer,
    Path file,
    Duration every) {}
