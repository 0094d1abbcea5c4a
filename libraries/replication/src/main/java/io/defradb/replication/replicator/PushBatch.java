package io.defradb.replication.replicator;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A batch of commits that a replicator pushes to its peer next, with the progress to store
 * afterwards.
 *
 * @param items empty if nothing in the processed part of the log concerns the peer
 * @param progress the state change to store once every item is acknowledged or pending
 * @param entering documents that are stored as updated before the push
 * @param leaving documents that are stored as no longer updated, together with {@code progress}
 */
record PushBatch(
    List<PushItem> items,
    UnaryOperator<ReplicatorState> progress,
    List<SentDocument> entering,
    List<SentDocument> leaving) {
  PushBatch {
    items = List.copyOf(items);
    entering = List.copyOf(entering);
    leaving = List.copyOf(leaving);
  }

  /** Creates a batch of pending items, which changes nothing but what is pending. */
  static PushBatch ofPending(List<PushItem> items) {
    return new PushBatch(items, state -> state, List.of(), List.of());
  }

  /** Returns the items whose push takes so long that it runs beside the others. */
  List<PushItem> longItems() {
    return items.stream().filter(PushItem::isLong).toList();
  }

  List<PushItem> others() {
    return items.stream().filter(pushItem -> !pushItem.isLong()).toList();
  }
}
