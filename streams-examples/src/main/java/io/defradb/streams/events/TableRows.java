package io.defradb.streams.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorContext;
import org.apache.kafka.streams.processor.api.InternalFixedKeyRecordFactory;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.ValueAndTimestamp;

/**
 * Reads and removes the rows of one partition of a {@link DocumentTable}. It reads in pages, so
 * that a large table does not outlast a transaction.
 */
final class TableRows {
  private static final int PAGE = 20_000;

  private final FixedKeyProcessorContext<String, JsonNode> context;
  private final KeyValueStore<String, ValueAndTimestamp<JsonNode>> store;

  /** The version of a row. A deleted row is not {@code live}. */
  record Row(String docId, String feed, long seq, long millis, boolean live) {}

  /** Some rows, and the DocID with which the next page begins; empty after the last page. */
  record Page(List<Row> rows, String next) {}

  TableRows(FixedKeyProcessorContext<String, JsonNode> context, String store) {
    this.context = context;
    this.store = context.getStateStore(store);
  }

  /** Returns the page that begins with a DocID, or the first page if {@code from} is empty. */
  Page page(String from) {
    List<Row> rows = new ArrayList<>();
    try (var entries = store.range(from, null)) {
      while (entries.hasNext() && rows.size() < PAGE) {
        KeyValue<String, ValueAndTimestamp<JsonNode>> entry = entries.next();
        rows.add(DocumentTable.versionOf(entry.key, entry.value.value()));
      }
      return new Page(rows, entries.hasNext() ? entries.peekNextKey() : "");
    }
  }

  /** Sends the table a delete for a row, as of a position in a feed. The document may return. */
  void remove(Row row, String feed, long seq, long millis) {
    ObjectNode delete =
        ChangeEvent.delete(row.docId(), feed, seq, Math.max(millis, row.millis()))
            .put(EventHeadersProcessor.AS_OF, seq);
    // Kafka Streams offers no other way to emit a key without repartitioning. This key is from the
    // task's own store, so it is in the right partition.
    context.forward(
        InternalFixedKeyRecordFactory.create(
            new Record<String, JsonNode>(row.docId(), delete, context.currentSystemTimeMs())));
  }
}
