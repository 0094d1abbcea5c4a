package io.defradb.connect.source.notification;

import java.util.Map;

/**
 * A status notification of the Kafka source connector, in the form that JMX clients read. Its plain
 * getters define an open type.
 */
public interface NotificationView {
  String getId();

  String getAggregateType();

  String getType();

  Map<String, String> getAdditionalData();

  long getTimestamp();
}
