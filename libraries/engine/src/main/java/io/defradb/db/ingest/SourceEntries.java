package io.defradb.db.ingest;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Stores what ingest has learned about the sources of each collection. The entries are written with
 * the batch, so they hold for all tasks of a sink and after restarts. Their layout is in {@code
 * docs/formats/keys.md}. An instance serves one batch.
 */
final class SourceEntries {
  static final String SEPARATOR = "\0";
  static final Codec<List<String>> NAMES =
      Codec.UTF8.map(it -> List.of(it.split(SEPARATOR, -1)), it -> String.join(SEPARATOR, it));

  private final Transaction transaction;
  private final Map<Entry, String> values = new HashMap<>();

  /** The key of a stored entry. */
  record Entry(int collection, char type, List<String> names) {
    LocalTable<List<String>, String> table() {
      RecordKind kind =
          Stream.of(RecordKind.SINK_KEY, RecordKind.SINK_VERSION)
              .filter(it -> it.letters().indexOf(type) >= 0)
              .findAny()
              .orElse(RecordKind.SINK_TABLE);
      return GroupedTable.byCollection(kind, type, NAMES, Codec.UTF8).of(collection);
    }
  }

  SourceEntries(Transaction transaction) {
    this.transaction = transaction;
  }

  Entry entry(IngestCollection collection, char type, List<String> names) {
    int shortId = transaction.catalog().shortId(collection.version().collectionId());
    return new Entry(shortId, type, names);
  }

  /** Returns the value of an entry, or an empty string if there is none. */
  String read(Entry entry) {
    return values.computeIfAbsent(
        entry, key -> key.table().get(transaction.local(), key.names).orElse(""));
  }

  /** Returns the names of the first entries of a type. */
  List<List<String>> names(IngestCollection collection, char type, int max) {
    return entry(collection, type, List.of()).table().keys(transaction.local(), null, max);
  }

  void write(Entry entry, String value) {
    values.put(entry, value);
    entry.table().put(transaction.local(), entry.names, value);
  }

  /** Removes an entry, and returns whether it existed. */
  boolean remove(Entry entry) {
    if (read(entry).isEmpty()) {
      return false;
    }
    values.put(entry, "");
    entry.table().delete(transaction.local(), entry.names);
    return true;
  }
}
