package io.defradb.connect.source.settings;

import io.defradb.connect.source.filter.CollectionFilters;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The parsed snapshot settings of the Kafka source, which determine whether it starts with a
 * snapshot of existing documents or at a change feed position. They give the starting point of
 * source partitions without an offset. Immutable.
 *
 * @param since in mode {@code SINCE}, the last number of the log that is not read; otherwise
 *     negative
 * @param sinceTime in mode {@code SINCE}, the time of the first change that is read, instead of
 *     {@code since}
 * @param filters a JSON object of filters for the first snapshot, by collection; empty = none
 * @param included collections whose existing documents are read
 * @param delay pause from the task's start to its snapshot; zero = none
 * @param threads maximum number of partitions that a task reads in parallel
 * @param isRepeatedWhenUnsure whether a restore repeats the snapshots unless it is known to have
 *     lost nothing that Kafka has
 */
public record SnapshotStart(
    SnapshotMode mode,
    long since,
    @Nullable Instant sinceTime,
    String filters,
    CollectionSelector included,
    Duration delay,
    int threads,
    boolean isRepeatedWhenUnsure) {

  /** Returns whether existing documents cause no events. */
  public boolean isWithoutData(String collection) {
    return mode == SnapshotMode.NO_DATA || !included.has(collection);
  }

  /** Returns the filters of a collection's snapshot, given those of all its changes. */
  public String narrow(String matching, String collection) {
    return CollectionFilters.of(filters, collection)
        .map(own -> CollectionFilters.narrow(matching, collection, own))
        .orElse(matching);
  }
}
