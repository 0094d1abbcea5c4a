package io.defradb.connect.source.signal;

import java.util.List;

/**
 * An input from which the source connector polls operator commands (signals): a Kafka topic, a file
 * or JMX. For one thread.
 */
interface SignalChannel extends AutoCloseable {
  /** Returns the texts received since the last call, without waiting long. */
  List<String> poll();

  /**
   * Confirms that all polled signals were executed, so that they are not read again after a
   * restart.
   */
  void acknowledge();

  @Override
  void close();
}
