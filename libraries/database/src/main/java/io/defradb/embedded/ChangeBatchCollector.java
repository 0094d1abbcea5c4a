package io.defradb.embedded;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.Catalog;
import io.defradb.db.feed.FeedReader;
import io.defradb.db.feed.FeedSink;
import io.defradb.document.JsonWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Collects one batch of change feed entries for a subscriber of the embedded database, and converts
 * them to {@code DocumentChange} events.
 */
final class ChangeBatchCollector implements FeedSink {
  private static final int ENTRIES_MAX = 100;
  private static final int BYTES_MAX = 1 << 20;

  private final FeedReader reader;
  private final List<Entry> entries = new ArrayList<>();
  private int bytes;

  private record Entry(ChangePosition position, JsonNode json) {}

  ChangeBatchCollector(FeedReader reader) {
    this.reader = reader;
  }

  @Override
  public void accept(long seq, JsonWriter json) {
    ChangePosition position = Positions.of(reader.feedId(), seq, reader.givenTime());
    entries.add(new Entry(position, JavaValues.parse(json.toBytes())));
    bytes += json.length();
  }

  @Override
  public boolean isFull() {
    return entries.size() >= ENTRIES_MAX || bytes >= BYTES_MAX;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  List<DocumentChange> changes(Catalog catalog) {
    return entries.stream().map(entry -> change(entry, catalog)).toList();
  }

  private static DocumentChange change(Entry entry, Catalog catalog) {
    JsonNode json = entry.json();
    String type = json.path("op").asText().toUpperCase(Locale.ROOT);
    return new DocumentChange(
        entry.position(),
        DocumentChange.Type.valueOf(type),
        json.path("collection").asText(),
        json.path("docID").asText(),
        document(json, catalog),
        json.path("cid").asText(),
        Instant.parse(json.path("time").asText()));
  }

  private static Map<String, @Nullable Object> document(JsonNode entry, Catalog catalog) {
    JsonNode after = entry.path("after");
    if (!after.isObject()) {
      return Map.of();
    }
    Map<String, @Nullable Object> document =
        catalog
            .anyByVersionId(entry.path("schemaVersionID").asText())
            .map(collection -> JavaValues.document(after, collection))
            .orElseThrow();
    document.put("_docID", entry.path("docID").asText());
    return document;
  }
}
