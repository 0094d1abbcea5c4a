package io.defradb.connect.source.metrics;

/**
 * The JMX metrics that the Kafka source reports for both snapshots and streaming: event counts,
 * queue usage and captured collections.
 */
public interface EventMXBean {
  String getLastEvent();

  long getMilliSecondsSinceLastEvent();

  long getTotalNumberOfEventsSeen();

  long getTotalNumberOfCreateEventsSeen();

  long getTotalNumberOfUpdateEventsSeen();

  long getTotalNumberOfDeleteEventsSeen();

  long getNumberOfEventsFiltered();

  long getNumberOfErroneousEvents();

  int getQueueTotalCapacity();

  int getQueueRemainingCapacity();

  long getMaxQueueSizeInBytes();

  long getCurrentQueueSizeInBytes();

  /** Returns the names of the collections that the task reads. */
  String[] getCapturedTables();
}
