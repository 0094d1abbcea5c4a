package io.defradb.connect.iceberg.metrics;

/** The metrics of one task of the Iceberg connector. */
public interface IcebergMXBean {
  long getTotalNumberOfRecordsTaken();

  long getTotalNumberOfDeadLetters();

  long getTotalNumberOfCommits();

  /** Returns how often work was planned again, because another writer had committed first. */
  long getTotalNumberOfConflicts();

  long getTotalNumberOfCompactions();

  /** Returns how often erased documents were removed from the history of a table. */
  long getTotalNumberOfPurges();

  /** Returns how many changes were ignored, because the table had a newer state. */
  long getTotalNumberOfStaleEvents();

  /** Returns how many rows were removed, because a complete snapshot lacked them. */
  long getTotalNumberOfSweptRows();

  /** Returns how often a snapshot without deletes has met a table that already had rows. */
  long getTotalNumberOfUnmarkedSnapshots();

  /** Returns how often the catalog or the storage has failed. */
  long getTotalNumberOfRetries();

  long getBufferedBytes();

  /** Returns for how long the oldest change that is not committed has waited in the task. */
  long getMilliSecondsUncommitted();

  /** Returns the age of the oldest delivered record that its table lacks, by its timestamp. */
  long getMilliSecondsBehindTopic();
}
