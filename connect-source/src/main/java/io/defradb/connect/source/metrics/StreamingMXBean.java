package io.defradb.connect.source.metrics;

import java.util.Map;

/**
 * The JMX metrics of a Kafka source task while it streams the node's change feed ({@code
 * context=streaming}): connection state, lag, transactions and conflicts.
 */
public interface StreamingMXBean extends EventMXBean {
  boolean isConnected();

  long getNumberOfDisconnects();

  /** Returns the delay between the last event's time on the node and its arrival; -1 = none yet. */
  long getMilliSecondsBehindSource();

  /** Returns how many numbers of the node's log were not read yet, as of the last response. */
  long getSeqBehindSource();

  long getNumberOfCommittedTransactions();

  String getLastTransactionId();

  /** Returns feed ID and {@code seq} by collection and shard. */
  Map<String, String> getSourceEventPosition();

  /** Returns the number of reported values that lost a merge conflict. */
  long getNumberOfConflicts();
}
