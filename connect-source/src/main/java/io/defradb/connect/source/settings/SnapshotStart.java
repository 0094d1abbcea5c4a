package io.defradb.connect.source.settings;

import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import java.time.Duration;

/**
 * The parsed snapshot settings of the Kafka source, which determine whether it starts with a
 * snapshot of existing documents or at a change feed position. They give the starting point of
 * source partitions without an offset. Immutable.
 *
 * @param since in mode {@code SINCE}, the last number of the log that is not read; otherwise
 *     negative
 * @param included collections whose existing documents are read
 * @param delay pause from the task's start to its snapshot; zero = none
 * @param threads maximum number of partitions that a task reads in parallel
 */
public record SnapshotStart(
    SnapshotMode mode, long since, CollectionSelector included, Duration delay, int threads) {

  /** Returns whether existing documents cause no events. */
  public boolean isWithoutData(String collection) {
    return mode == SnapshotMode.NO_DATA || !included.has(collection);
  }
}
