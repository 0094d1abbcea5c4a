package io.defradb.connect.source.notification;

import java.util.List;

/**
 * The JMX interface that lists the Kafka source's latest status notifications, such as snapshot
 * progress, oldest first. Each is emitted as a JMX notification as well.
 */
public interface NotificationsMXBean {
  List<NotificationView> getNotifications();

  void reset();
}
