package io.defradb.replication.gate.scope;

import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.KeyedCreation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Shows the values that a document had on this node before a log entry. It reads the history of a
 * field only when its value is requested. Not thread-safe.
 */
final class PastDocument {
  private final Transaction transaction;
  private final CollectionVersion collection;
  private final StoredDocument current;
  private final Map<String, PastField> fields = new HashMap<>();

  /** The heads of each field; none if another collection has a document with this ID. */
  private final Map<String, List<Cid>> heads = new HashMap<>();

  private long before = Long.MAX_VALUE;
  private boolean includesBareKey;

  PastDocument(Transaction transaction, CollectionVersion collection, StoredDocument current) {
    this.transaction = transaction;
    this.collection = collection;
    this.current = current;
    transaction.commits().heads(current.docId()).stream()
        .filter(found -> found.collectionId().equals(collection.collectionId()))
        .flatMap(found -> found.fields().stream())
        .forEach(field -> heads.put(field.fieldName(), field.heads()));
  }

  /** Also shows the state between the commits of a creation, which peers may have received. */
  PastDocument includingBareKey() {
    includesBareKey = true;
    return this;
  }

  DocId docId() {
    return current.docId();
  }

  long newestSeq() {
    return transaction.log().newestSeq();
  }

  Value value(String name) {
    int index = collection.indexOf(name);
    List<Cid> fieldHeads = heads.get(name);
    if (fieldHeads == null) {
      return current.value(index);
    }
    PastField field =
        fields.computeIfAbsent(
            name,
            _ ->
                new PastField(
                    transaction, collection.fields().get(index), current.value(index), fieldHeads));
    field.rewindBefore(before);
    return field.value();
  }

  /** Returns a value as if the writes of the newest remaining entry had won all conflicts. */
  Value valueWrittenBy(long seq, String name) {
    Value shown = value(name);
    PastField field = fields.get(name);
    return field != null && field.lastChange() == seq ? field.lastWritten() : shown;
  }

  /** Returns the last entry that has changed a field whose value was requested; 0 if none has. */
  long lastChangeOfReadFields() {
    fields.values().forEach(field -> field.rewindBefore(before));
    return fields.values().stream().mapToLong(PastField::lastChange).max().orElse(0);
  }

  /** Moves to the state before an entry, and returns whether the document existed then. */
  boolean rewindBefore(long seq) {
    before = seq;
    return transaction
        .log()
        .entry(seq)
        .filter(entry -> entry.op() != LogEntry.Op.CREATE)
        .filter(entry -> includesBareKey || !completesCreation(entry) || !hasUnsetField())
        .isPresent();
  }

  /** Returns whether an entry brings the values of a {@link KeyedCreation}. */
  private boolean completesCreation(LogEntry entry) {
    if (entry.height() > 3 || entry.heads().size() != 1) {
      return false;
    }
    LogEntry parent = transaction.commits().entry(entry.heads().getFirst()).orElse(null);
    return parent != null
        && parent.txnId() == entry.txnId()
        && KeyedCreation.mayBegin(
            collection, parent.height(), parent.signer() != null, parent.fields())
        && (parent.op() == LogEntry.Op.CREATE || completesCreation(parent));
  }

  private boolean hasUnsetField() {
    fields.values().forEach(field -> field.rewindBefore(before));
    return fields.values().stream().anyMatch(field -> field.lastChange() == 0);
  }

  int countUndone() {
    return fields.values().stream().mapToInt(PastField::countUndone).sum();
  }

  /** Returns whether a value that was requested is unknown, because its history was cut. */
  boolean isCut() {
    return fields.values().stream().anyMatch(PastField::isCut);
  }
}
