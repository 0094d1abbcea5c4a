package io.defradb.compare.run;

import io.defradb.compare.row.Row;
import io.defradb.compare.row.SortedRows;
import io.defradb.compare.table.LakeTable;
import io.defradb.connect.source.PublishedCollection;
import io.defradb.connect.source.PublishedCollection.Document;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * A node whose documents were read.
 *
 * @param point the position of its feed as of which they were read
 */
record SourceNode(PublishedCollection collection, long point) {
  /** The approximate heap of the documents that are converted together. */
  private static final long BATCH_BYTES = 2 << 20;

  private static final int VALUE_BYTES = 64;

  /**
   * Adds the node's documents to {@code rows}, each as the row that the table should have. The
   * markers are read afterwards, so that a document which is evicted meanwhile is not missed.
   */
  static SourceNode read(PublishedCollection collection, LakeTable.Reading table, SortedRows rows)
      throws InterruptedException {
    var batch = new Batch(collection.feedId(), table, rows);
    long point = collection.read(batch::add);
    batch.flush();
    collection.listEvicted(docId -> rows.add(Row.ofMarker(docId)));
    return new SourceNode(collection, point);
  }

  String group() {
    return collection.settings().group();
  }

  private static final class Batch {
    private final String feedId;
    private final LakeTable.Reading table;
    private final SortedRows rows;
    private final List<Document> documents = new ArrayList<>();
    private long bytes;

    Batch(String feedId, LakeTable.Reading table, SortedRows rows) {
      this.feedId = feedId;
      this.table = table;
      this.rows = rows;
    }

    void add(Document document) {
      documents.add(document);
      bytes += VALUE_BYTES * 4L + heapBytes(document.values());
      if (bytes >= BATCH_BYTES) {
        flush();
      }
    }

    void flush() {
      try {
        List<long[]> hashes = table.hashes(documents.stream().map(Document::values).toList());
        for (int i = 0; i < documents.size(); i++) {
          Document document = documents.get(i);
          rows.add(
              new Row(
                  Row.Side.NODE,
                  document.docId(),
                  feedId,
                  document.seq(),
                  document.heads(),
                  hashes.get(i)));
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      documents.clear();
      bytes = 0;
    }

    private static long heapBytes(@Nullable Object value) {
      return switch (value) {
        case null -> 0;
        case Struct struct ->
            VALUE_BYTES
                + struct.schema().fields().stream()
                    .mapToLong(field -> heapBytes(struct.get(field)))
                    .sum();
        case List<?> items -> VALUE_BYTES + items.stream().mapToLong(item -> heapBytes(item)).sum();
        case String text -> VALUE_BYTES + text.length();
        case byte[] content -> VALUE_BYTES + content.length;
        default -> VALUE_BYTES;
      };
    }
  }
}
