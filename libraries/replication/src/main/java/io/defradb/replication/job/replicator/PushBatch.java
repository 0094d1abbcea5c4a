package io.defradb.replication.job.replicator;

import io.defradb.replication.job.replicator.SentDocuments.SentDocument;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A batch of commits that a replicator pushes to its peer next, with the progress to store
 * afterwards.
 *
 * @param items empty if nothing in the processed part of the log concerns the peer
 * @param progress the state change to store once every item is acknowledged or pending
 * @param entering documents that are stored as updated before the push
 * @param leaving documents that are stored as no longer updated, together with {@code progress}
 * @param isFull whether more was left to read
 */
record PushBatch(
    List<PushItem> items,
    UnaryOperator<ReplicatorState> progress,
    List<SentDocument> entering,
    List<SentDocument> leaving,
    boolean isFull) {
  static final int DOCUMENTS_MAX = 256;

  PushBatch {
    items = List.copyOf(items);
    entering = List.copyOf(entering);
    leaving = List.copyOf(leaving);
  }

  /** Creates a batch of pending items, which changes nothing but what is pending. */
  static PushBatch ofPending(List<PushItem> items) {
    return new PushBatch(items, state -> state, List.of(), List.of(), false);
  }

  /** Returns this batch together with one that was read after it. */
  PushBatch followedBy(PushBatch next) {
    return new PushBatch(
        Stream.concat(items.stream(), next.items.stream()).toList(),
        state -> next.progress.apply(progress.apply(state)),
        Stream.concat(entering.stream(), next.entering.stream()).toList(),
        Stream.concat(leaving.stream(), next.leaving.stream()).toList(),
        next.isFull);
  }

  /** Returns the items whose push takes so long that it runs beside the others. */
  List<PushItem> longItems() {
    return items.stream().filter(PushItem::isLong).toList();
  }

  List<PushItem> others() {
    return items.stream().filter(pushItem -> !pushItem.isLong()).toList();
  }
}
