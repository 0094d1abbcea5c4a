package io.defradb.replication.job.replicator;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A queue of the documents and collections whose newest commits one peer has not acknowledged, so
 * that they are pushed again. Entries are identified by name. Thread-safe; calls may block on
 * storage.
 */
interface RetryQueue {
  /**
   * Returns at most {@code max} names after {@code last}, in a stable order. An empty {@code last}
   * starts from the beginning.
   */
  List<String> pending(String last, int max);

  /**
   * Returns the time until the next postponed name is among the pending ones, {@code null} = none
   * is postponed. A queue that postpones failed names lets the others continue meanwhile.
   */
  default @Nullable Duration postponed() {
    return null;
  }

  /**
   * Records pushed items.
   *
   * @param acknowledged names that are no longer pending
   * @param isAll whether nothing is pending any more
   */
  void acknowledged(List<PushItem> items, Set<String> acknowledged, boolean isAll);

  /** Records pushed names that stay pending, because they have changed during the push. */
  default void advanced(Set<String> names) {}

  /** Records the problems and rejections of pushed items, before they are acknowledged. */
  default void reported(List<PushItem> items, BatchDelivery.Result result) {}

  /** Records failed pushes. They are retried unless they are no longer pending. */
  void failed(Set<String> names, @Nullable Throwable failure);

  /** Records that the peer could not be reached. */
  void unreachable(@Nullable Throwable failure);
}
