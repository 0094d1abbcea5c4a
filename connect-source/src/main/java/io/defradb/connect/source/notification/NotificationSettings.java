package io.defradb.connect.source.notification;

import java.util.Set;

/**
 * The settings that select where the Kafka source connector sends its status notifications: to a
 * topic, the log or JMX. Immutable.
 *
 * @param channels any of {@code sink}, {@code log}, {@code jmx}; empty = none
 * @param topic topic of the channel {@code sink}
 */
public record NotificationSettings(Set<String> channels, String topic) {}
