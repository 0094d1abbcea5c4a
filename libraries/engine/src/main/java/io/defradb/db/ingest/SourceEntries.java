package io.defradb.db.ingest;

import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores what ingest has learned about the sources of each collection. The entries are written with
 * the batch, so they hold for all tasks of a sink and after restarts. Their layout is in {@code
 * docs/formats/keys.md}. An instance serves one batch.
 */
final class SourceEntries {
  static final String SEPARATOR = "\0";

  private final Transaction transaction;
  private final Map<Entry, String> values = new HashMap<>();

  /** The key of a stored entry. */
  record Entry(int collection, char type, List<String> names) {
    byte[] bytes() {
      byte[] rest = (type + String.join(SEPARATOR, names)).getBytes(StandardCharsets.UTF_8);
      return ByteBuffer.allocate(Integer.BYTES + rest.length).putInt(collection).put(rest).array();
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
        entry,
        key -> {
          byte[] value = transaction.local().get(Space.INGEST_SOURCE, key.bytes());
          return value == null ? "" : new String(value, StandardCharsets.UTF_8);
        });
  }

  /** Returns the names of the first entries of a type. */
  List<List<String>> names(IngestCollection collection, char type, int max) {
    byte[] prefix = entry(collection, type, List.of()).bytes();
    return transaction.local().list(Space.INGEST_SOURCE, prefix, max).stream()
        .map(
            entry ->
                new String(
                    entry.key(),
                    prefix.length,
                    entry.key().length - prefix.length,
                    StandardCharsets.UTF_8))
        .map(names -> List.of(names.split(SEPARATOR, -1)))
        .toList();
  }

  void write(Entry entry, String value) {
    values.put(entry, value);
    transaction
        .local()
        .put(Space.INGEST_SOURCE, entry.bytes(), value.getBytes(StandardCharsets.UTF_8));
  }

  /** Removes an entry, and returns whether it existed. */
  boolean remove(Entry entry) {
    if (read(entry).isEmpty()) {
      return false;
    }
    values.put(entry, "");
    transaction.local().delete(Space.INGEST_SOURCE, entry.bytes());
    return true;
  }
}
