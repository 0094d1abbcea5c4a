package io.defradb.db.ingest;

import io.defradb.db.StoredDocument;
import io.defradb.db.ingest.SourceEntries.Entry;
import io.defradb.db.ingest.UpdateLimits.Change;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides by the versions what one record may write to or delete of the document of one key, so
 * that the result does not depend on the order in which the records arrive. It admits everything if
 * the record has no version field.
 */
final class VersionGuard {
  private final SourceEntries entries;
  private final SourcePartition partition;
  private final IngestCollection collection;
  private final SourceRow row;
  private final long offset;
  private final VersionField field;

  /** The change of the row; {@code null} if the node remembers nothing about its versions. */
  private final @Nullable Change change;

  private final String keyId;

  VersionGuard(
      SourceEntries entries,
      SourcePartition partition,
      IngestCollection collection,
      IngestOperation operation,
      Map<String, Value> key) {
    this.entries = entries;
    this.partition = partition;
    this.collection = collection;
    this.row = operation.row();
    this.offset = operation.offset();
    this.field = new VersionField(collection, row.limits().version());
    this.change = field.name().isEmpty() ? null : row.limits().change();
    this.keyId = change == null ? "" : NumericKeys.id(collection, key, row.numbers());
  }

  /** Throws INVALID_ARGUMENT unless the values have a version that can be compared. */
  void requireVersion(Map<String, Value> values) {
    if (!field.name().isEmpty()) {
      field.require(values);
    }
  }

  /**
   * Returns false if the document is newer than a delete, or than the delete that a tombstone
   * follows. Otherwise records the delete.
   */
  boolean admitDelete(@Nullable StoredDocument live) {
    if (change == null) {
      return true;
    }
    boolean followsOutdatedDelete = entries.remove(outdatedDeleteEntry());
    if (change == Change.UNKNOWN && followsOutdatedDelete) {
      return false;
    }
    boolean isAdmitted = admitDelete(live, field.parse(row.limits().formerVersion()));
    if (!isAdmitted) {
      entries.write(outdatedDeleteEntry(), Long.toString(offset));
    }
    return isAdmitted;
  }

  /** Returns false if the document is newer than the record whose row leaves its key. */
  boolean admitKeyChange(@Nullable StoredDocument live, IngestOperation operation) {
    return change == null || admitDelete(live, field.parse(operation.document()));
  }

  private boolean admitDelete(@Nullable StoredDocument live, @Nullable BigInteger given) {
    if (live != null && given != null && isGreater(field.of(live), given)) {
      return false;
    }
    BigInteger last = given == null && live != null ? field.ifReadable(live) : given;
    if (live != null) {
      entries.remove(fieldsEntry(live.docId()));
    }
    if (last != null) {
      recordDelete(last, live != null);
    }
    return true;
  }

  private void recordDelete(BigInteger version, boolean hasDocument) {
    var deleted =
        new DeletedRow(version, row.keyChange().position(), hasDocument, partitionName(), offset);
    entries.write(deleteEntry(), deleted.including(hasDocument ? null : lastDelete()).text());
  }

  /**
   * Returns false if the row was deleted after a record that would create its document.
   *
   * @param predecessor the key's deleted document, which a client or a truncate may have deleted
   * @param isNewKey whether the record moves its row to this key
   * @throws DefraException INVALID_ARGUMENT if the record may be late as well as a new row
   */
  boolean admitCreate(
      Map<String, Value> values, Supplier<Optional<StoredDocument>> predecessor, boolean isNewKey) {
    if (change == null) {
      return true;
    }
    BigInteger given = field.require(values);
    DeletedRow earlier = predecessor.get().map(this::deleteOf).orElse(null);
    DeletedRow last = lastDelete();
    DeletedRow deleted = last == null ? earlier : last.including(earlier);
    if (deleted == null || isGreater(given, deleted.version())) {
      return true;
    }
    long position = row.keyChange().position();
    if (position != 0 && deleted.position() != 0 && position != deleted.position()) {
      return position > deleted.position();
    }
    if ((change == Change.INSERT || isNewKey) && deleted.hadDocument()) {
      return true; // A row that is inserted again begins its versions again.
    }
    if (change == Change.UPDATE || change == Change.DELETE || !field.mayBeFirst(given)) {
      return false;
    }
    boolean isReadAgain = deleted.partition().equals(partitionName()) && offset < deleted.offset();
    if (last == null || isReadAgain) {
      return true;
    }
    throw new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        "a deleted key returns with its first version, so the record is either late or a new row:"
            + " send a new row with a greater version than the deleted one had, or as an insert"
            + " event; the sink's errors.tolerance=all makes this record a dead letter",
        "Field",
        field.name());
  }

  private @Nullable DeletedRow deleteOf(StoredDocument deleted) {
    BigInteger version = field.ifReadable(deleted);
    long position = new KeyChanges(entries).deletePosition(collection, deleted.docId());
    return version == null ? null : new DeletedRow(version, position, true, "", 0);
  }

  /** Records the versions of a new document. */
  void recordCreate(DocId docId, Map<String, Value> values) {
    if (change != null) {
      entries.remove(deleteEntry());
      entries.remove(outdatedDeleteEntry());
      recordWrite(docId, new FieldVersions(null), values.keySet(), field.require(values));
    }
  }

  /**
   * Removes the values that a record must not write to an existing document. Returns false if the
   * record would mark a newer document as deleted.
   *
   * @param kept fields that the source has not changed
   */
  boolean limitUpdate(StoredDocument live, Map<String, Value> values, Set<String> kept) {
    if (field.name().isEmpty()) {
      values.keySet().removeAll(kept);
      return true;
    }
    BigInteger given = field.require(values);
    BigInteger stored = field.of(live);
    if (change != null) {
      entries.remove(outdatedDeleteEntry());
    }
    if (isGreater(stored, given) || (given.equals(stored) && isMarkedDeletedAt(given))) {
      if (change == Change.DELETE) {
        entries.write(outdatedDeleteEntry(), Long.toString(offset));
        return false;
      }
      limitLateUpdate(live, values, given);
      return true;
    }
    if (change != null) {
      recordWrite(live.docId(), fieldVersions(live), values.keySet(), given);
    }
    BigInteger former = field.parse(row.limits().formerVersion());
    // If the document has missed a version, it also lacks values that this record only repeats.
    boolean isVersionMissed = stored != null && isGreater(former, stored);
    if (!isVersionMissed) {
      values.keySet().removeAll(kept);
    }
    return true;
  }

  /** Returns whether this update precedes a delete that has only marked the document. */
  private boolean isMarkedDeletedAt(BigInteger version) {
    DeletedRow deleted = change == Change.UPDATE ? lastDelete() : null;
    return deleted != null && deleted.version().equals(version);
  }

  /** Leaves only the values that no newer record has stated. */
  private void limitLateUpdate(StoredDocument live, Map<String, Value> values, BigInteger given) {
    if (change == null) {
      values.clear();
      return;
    }
    FieldVersions versions = fieldVersions(live);
    values.keySet().removeIf(name -> !versions.isOlder(name, given));
    if (!values.isEmpty()) {
      versions.state(values.keySet(), given);
      entries.write(fieldsEntry(live.docId()), versions.text());
    }
  }

  private void recordWrite(
      DocId docId, FieldVersions versions, Set<String> stated, BigInteger version) {
    if (change == Change.DELETE) {
      recordDelete(version, true);
    }
    boolean hasAllColumns = !row.table().isEmpty() && row.unchanged().isEmpty();
    if (hasAllColumns) {
      entries.remove(fieldsEntry(docId));
    } else {
      versions.state(stated, version);
      entries.write(fieldsEntry(docId), versions.text());
    }
  }

  /** Returns the versions of the fields. Another writer's version applies to all fields. */
  private FieldVersions fieldVersions(StoredDocument live) {
    BigInteger stored = field.of(live);
    FieldVersions recorded = FieldVersions.parse(entries.read(fieldsEntry(live.docId())));
    return Objects.equals(recorded.of(field.name()), stored) ? recorded : new FieldVersions(stored);
  }

  private static boolean isGreater(@Nullable BigInteger version, BigInteger other) {
    return version != null && version.compareTo(other) > 0;
  }

  private @Nullable DeletedRow lastDelete() {
    return DeletedRow.parse(entries.read(deleteEntry()));
  }

  private String partitionName() {
    return partition.topic() + "-" + partition.partition();
  }

  private Entry deleteEntry() {
    return entries.entry(collection, 'v', List.of(keyId, field.name()));
  }

  /**
   * Returns the entry that exists while the key's last record in the partition is a late delete.
   */
  private Entry outdatedDeleteEntry() {
    return entries.entry(collection, 'w', List.of(keyId, partition.sink(), partitionName()));
  }

  private Entry fieldsEntry(DocId docId) {
    return entries.entry(collection, 'f', List.of(docId.text()));
  }
}
