package io.defradb.db.order;

import io.defradb.db.keys.DocumentKey;
import io.defradb.document.DocId;
import io.defradb.storage.Snapshot;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Takes the erased documents of a collection out of its orders. It reads neither the log nor the
 * documents.
 */
record OrderErasure(RunStore runs, Set<DocId> docIds, Runnable check) {
  void removeDocuments(Order order) {
    Set<ByteBuffer> uuids =
        docIds.stream()
            .flatMap(it -> Stream.ofNullable(DocumentKey.uuid(it)))
            .map(ByteBuffer::wrap)
            .collect(Collectors.toSet());
    rewrite(
        order,
        update -> update.drop(entry -> uuids.contains(ByteBuffer.wrap(Entries.uuid(entry)))));
  }

  /** A tag confirms a guess of a value, so the documents' buckets are listed as unknown instead. */
  void removeValues(LogOrder order) {
    Set<Long> buckets = buckets();
    rewrite(
        order,
        update -> {
          update.drop(entry -> buckets.contains(LogOrder.bucket(entry)));
          buckets.forEach(bucket -> update.add(LogOrder.entry(Tags.UNKNOWN, bucket)));
        });
  }

  private Set<Long> buckets() {
    Set<Long> buckets = new HashSet<>();
    try (Snapshot snapshot = runs.snapshot()) {
      List<SortedEntries> lists =
          Stream.ofNullable(runs.manifest(LogOrder.ORIGINS.id()))
              .flatMap(it -> it.runs().stream())
              .<SortedEntries>map(run -> new RunReader(snapshot, run, PageCache.NONE, check))
              .toList();
      var union =
          new RangeUnion(
              docIds.stream().map(it -> LogOrder.buckets(lists, Tags.of(it.text()), 0)).toList(),
              Long.BYTES);
      for (byte[] bucket = union.next(); bucket != null; bucket = union.next()) {
        buckets.add(ByteBuffer.wrap(bucket).getLong());
      }
    }
    return buckets;
  }

  private void rewrite(Order order, Consumer<OrderUpdate<Order>> change) {
    Manifest manifest = runs.manifest(order.id());
    if (manifest != null) {
      var update = new OrderUpdate<>(runs, order, manifest.runs(), check);
      change.accept(update);
      update.publish(manifest.seq());
    }
  }
}
