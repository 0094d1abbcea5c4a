package io.defradb.db.index;

import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.RecordView;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.overlay.Overlay;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the aliases of a declared key: the active documents that have the key, but not the DocID
 * of its first generation. They are older than the declaration, come from a peer that does not know
 * it, or are later generations. All other documents need no entry. Thread-safe.
 */
public final class KeyIndex {
  static final int ID = 0x7fff_fffe;

  private final IndexKeys keys;

  /**
   * Whether a collection can have entries in any transaction, by its short ID. Most have none,
   * which saves each creation a seek. Every change of an entry sets it first, and nothing clears
   * it.
   */
  private final Map<Integer, Boolean> isUsed = new ConcurrentHashMap<>();

  KeyIndex(IndexKeys keys) {
    this.keys = keys;
  }

  /**
   * Updates the entry of one document. The parameters are those of {@link DocumentIndexes#update}.
   */
  public void update(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      DocId docId,
      @Nullable Map<String, Bytes> before,
      @Nullable Map<String, Bytes> after,
      Consumer<DefraException> onViolation) {
    Map<String, Value> old = key(version, before);
    Map<String, Value> now = key(version, after);
    if (old.equals(now)) {
      return;
    }
    DocId oldBase = old.isEmpty() ? docId : DeclaredKey.docId(version, old);
    if (!oldBase.equals(docId)) {
      isUsed.put(collection, true);
      overlay.delete(ColumnFamilies.INDEX, keys.entry(collection, ID, component(oldBase), docId));
    }
    if (now.isEmpty()) {
      return;
    }
    DocId base = DeclaredKey.docId(version, now);
    List<DocId> others = aliases(overlay, collection, base, 1);
    if (!base.equals(docId)) {
      isUsed.put(collection, true);
      if (hasOwnKey(overlay, collection, version, base)) {
        others = List.of(base);
      }
      overlay.put(
          ColumnFamilies.INDEX,
          keys.entry(collection, ID, component(base), docId),
          DocumentIndexes.EMPTY);
      overlay.noteWrite(ColumnFamilies.INDEX, keys.marker(collection, ID, component(base)));
    }
    if (!others.isEmpty()) {
      onViolation.accept(violation(version, docId, others.getFirst()));
    }
  }

  /**
   * Returns up to {@code max} aliases of a key. A concurrent transaction that adds one conflicts
   * with this one.
   *
   * @param base the DocID of the key's first generation
   */
  public List<DocId> aliases(Overlay overlay, int collection, DocId base, int max) {
    List<Bytes> component = component(base);
    overlay.noteRead(ColumnFamilies.INDEX, keys.marker(collection, ID, component));
    if (!isUsed.computeIfAbsent(collection, _ -> hasStoredEntries(overlay, collection))) {
      return List.of();
    }
    List<DocId> aliases = new ArrayList<>();
    try (Cursor entries =
        overlay.cursor(ColumnFamilies.INDEX, keys.equal(collection, ID, component))) {
      while (aliases.size() < max && entries.next()) {
        aliases.add(DocumentKey.docId(entries.key()));
      }
    }
    return aliases;
  }

  private boolean hasStoredEntries(Overlay overlay, int collection) {
    try (Cursor entries =
        overlay.snapshot().cursor(ColumnFamilies.INDEX, keys.all(collection, ID), false)) {
      return entries.next();
    }
  }

  /**
   * Returns whether a stored document is an alias of a key that another active document has, too.
   */
  public boolean isShared(
      Overlay overlay,
      int collection,
      CollectionVersion version,
      DocId docId,
      Map<String, Bytes> values) {
    Map<String, Value> key = key(version, values);
    DocId base = key.isEmpty() ? docId : DeclaredKey.docId(version, key);
    return !base.equals(docId)
        && (hasOwnKey(overlay, collection, version, base)
            || aliases(overlay, collection, base, 2).size() > 1);
  }

  /** Returns the values of a stored record; {@code null} if it is missing or deleted. */
  static @Nullable Map<String, Bytes> values(CollectionVersion version, byte @Nullable [] record) {
    return record == null || RecordView.isDeleted(record)
        ? null
        : StoredFields.values(version, DocumentRecord.decodeValues(record));
  }

  private static boolean hasOwnKey(
      Overlay overlay, int collection, CollectionVersion version, DocId docId) {
    byte[] record =
        overlay.get(
            ColumnFamilies.STATE, Objects.requireNonNull(DocumentKey.of(collection, docId)));
    Map<String, Value> key = key(version, values(version, record));
    return !key.isEmpty() && DeclaredKey.docId(version, key).equals(docId);
  }

  /** Returns a document's key; empty if a part is missing. */
  private static Map<String, Value> key(
      CollectionVersion version, @Nullable Map<String, Bytes> values) {
    if (values == null || !values.keySet().containsAll(version.identity().key())) {
      return Map.of();
    }
    return DeclaredKey.of(
        version,
        name ->
            ValueCbor.decode(
                DocumentIndexes.kind(version, name), values.getOrDefault(name, ValueCbor.NULL)));
  }

  /** Returns the entry of an active document; empty if it is no alias. */
  static Optional<List<Bytes>> alias(
      CollectionVersion version, DocId docId, Map<String, Bytes> values) {
    Map<String, Value> key = key(version, values);
    DocId base = key.isEmpty() ? docId : DeclaredKey.docId(version, key);
    return base.equals(docId) ? Optional.empty() : Optional.of(component(base));
  }

  private static List<Bytes> component(DocId base) {
    return List.of(Bytes.wrap(Objects.requireNonNull(DocumentKey.uuid(base))));
  }

  /** Names no document of a protected collection, because the caller may not be its reader. */
  private static DefraException violation(CollectionVersion version, DocId docId, DocId other) {
    var violation =
        new DefraException(
            ErrorCode.UNIQUE_VIOLATION,
            "two documents cannot have the same key: delete one of them",
            "Collection",
            version.name(),
            "Key",
            String.join(",", version.identity().key()));
    return version.policy() == null
        ? violation.with("DocID", docId).with("OtherDocID", other)
        : violation;
  }
}
