package io.defradb.cli.load;

import io.defradb.cli.cell.Field;
import io.defradb.cli.cell.JsonInput;
import io.defradb.cli.rows.Notes;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Replaces the DocIDs of relations by the other type's key, as {@link RelationKeys} reads it. */
public final class ExportedKeys implements Closeable {
  private static final int EXPECTED_DOCUMENTS = 1_000;
  private static final String KEY = "key";

  /** Converts the values of some fields of a document to those that the file has. */
  @FunctionalInterface
  public interface Notation {
    Map<String, @Nullable Object> document(List<Field> fields, Object document);
  }

  private final Map<String, Target> related;
  private final PairedDocuments keys = new PairedDocuments(EXPECTED_DOCUMENTS);

  /** The numbers of DocIDs without a document, by field. */
  private final Map<String, Long> missing = new TreeMap<>();

  /**
   * Creates a converter that knows no documents yet.
   *
   * @param related collections with a key, by the fields that store their DocIDs
   */
  public ExportedKeys(Map<String, Target> related) throws IOException {
    this.related = related;
  }

  /** Reads the keys of the related collections. */
  public void load(StoredRows stored, Notation notation) throws IOException {
    Set<String> loaded = new HashSet<>();
    for (Target other : related.values()) {
      if (loaded.add(other.name())) {
        List<Field> fields =
            other.key().stream().map(it -> Objects.requireNonNull(other.field(it))).toList();
        stored.read(
            other.name(),
            document -> {
              Map<String, @Nullable Object> parts = notation.document(fields, document.fields());
              Object key = fields.size() == 1 ? parts.get(fields.getFirst().name()) : parts;
              if (key != null) { // a hidden field is null
                keys.add(new StoredRow(document.docId(), Map.of(KEY, key)));
              }
            });
      }
    }
  }

  /** Returns a document's values with keys. A DocID of no readable document stays. */
  public Map<Object, @Nullable Object> apply(StoredRow document) throws IOException {
    Map<Object, @Nullable Object> values = new HashMap<>();
    document.fields().forEach(values::put);
    for (String field : related.keySet()) {
      String docId = RelationKeys.docIdIn(values.get(field));
      if (docId != null && keys.contains(Digest.ofDocId(docId))) {
        values.put(field, JsonInput.get(keys.get(Digest.ofDocId(docId)).fields(), KEY));
      } else if (values.get(field) != null) {
        missing.merge(field, 1L, Long::sum);
      }
    }
    return values;
  }

  /** Names the relations in which DocIDs have stayed. */
  public void report(Notes notes) {
    missing.forEach((field, count) ->
        notes.print(
            "Warning: %s keeps the DocIDs of documents that are missing or hidden (%s)."
                .formatted(field, count)));
  }

  @Override
  public void close() throws IOException {
    keys.close();
  }
}
