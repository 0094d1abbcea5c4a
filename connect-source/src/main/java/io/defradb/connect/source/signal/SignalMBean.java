package io.defradb.connect.source.signal;

/**
 * The JMX interface through which operators send commands (signals), such as a snapshot request, to
 * a running Kafka source task.
 */
public interface SignalMBean {
  /**
   * Sends a signal to the task.
   *
   * @param data JSON, as in the other channels
   */
  void signal(String id, String type, String data);
}
