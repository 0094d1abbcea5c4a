package io.defradb.db.ingest;

import io.defradb.db.StoredDocument;
import io.defradb.db.identity.KeyFinder.Found;
import io.defradb.db.ingest.SourceEntries.Entry;
import io.defradb.db.ingest.UpdateLimits.Change;
import io.defradb.db.retention.marker.Markers;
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
  private final Markers markers;
  private final SourcePartition partition;
  private final IngestCollection collection;
  private final SourceRow row;
  private final long offset;
  private final boolean hasIncrements;
  private final VersionField field;

  /** The change of the row; {@code null} if the node remembers nothing about its versions. */
  private final @Nullable Change change;

  private final String keyId;

  VersionGuard(
      SourceEntries entries,
      Markers markers,
      SourcePartition partition,
      IngestCollection collection,
      IngestOperation operation,
      Map<String, Value> key) {
    this.entries = entries;
    this.markers = markers;
    this.partition = partition;
    this.collection = collection;
    this.row = operation.row();
    this.offset = operation.offset();
    this.hasIncrements = operation.increments() != null;
    this.field = new VersionField(collection, row.limits().version());
    this.change = field.name().isEmpty() ? null : row.limits().change();
    this.keyId = change == null ? "" : NumericKeys.id(collection, key, row.numbers());
  }

  /** Throws INVALID_ARGUMENT unless the values have a version that can be compared. */
  void requireVersion(Map<String, Value> values) {
    if (!field.name().isEmpty() && !isMarkWithoutVersion(values)) {
      field.require(values);
    }
  }

  /** Returns whether the record marks its document as deleted, whatever version that has. */
  private boolean isMarkWithoutVersion(Map<String, Value> values) {
    return change == Change.DELETE && !values.containsKey(field.name());
  }

  /**
   * Returns false if the document is newer than a delete, or than the delete that a tombstone
   * follows. Otherwise records the delete.
   */
  boolean admitDelete(Found found) {
    if (change == null) {
      return true;
    }
    boolean followsOutdatedDelete = entries.remove(outdatedDeleteEntry());
    if (change == Change.UNKNOWN && followsOutdatedDelete) {
      return false;
    }
    boolean isAdmitted = admitDelete(found, field.parse(row.limits().formerVersion()));
    if (!isAdmitted) {
      entries.write(outdatedDeleteEntry(), Long.toString(offset));
    }
    return isAdmitted;
  }

  /** Returns false if the document is newer than the record whose row leaves its key. */
  boolean admitKeyChange(Found found, IngestOperation operation) {
    return change == null || admitDelete(found, field.parse(operation.document()));
  }

  private boolean admitDelete(Found found, @Nullable BigInteger given) {
    StoredDocument live = found.live();
    if (live != null
        && ((given != null && isGreater(field.of(live), given)) || isOfFormerRow(given))) {
      return false;
    }
    BigInteger last = given == null && live != null ? field.ifReadable(live) : given;
    if (live != null) {
      entries.remove(fieldsEntry(live.docId()));
    }
    if (last != null && (live != null || !isErased(found.docId()))) {
      recordDelete(found.docId(), last, live != null);
    }
    return true;
  }

  /** Returns whether the record belongs to a deleted row whose key a later row has taken. */
  private boolean isOfFormerRow(@Nullable BigInteger given) {
    long position = row.keyChange().position();
    DeletedRow former =
        change == null || position == 0 ? null : DeletedRow.parse(entries.read(formerRowEntry()));
    return former != null && position <= former.position() && !isGreater(given, former.version());
  }

  private boolean isErased(DocId docId) {
    return markers.of(collection.version().collectionId(), docId).isErased();
  }

  private void recordDelete(DocId docId, BigInteger version, boolean hasDocument) {
    if (!docId.text().equals(keyId)) { // An erasure knows only the DocID.
      entries.write(
          entries.entry(collection, VersionEntries.DELETED_KEY, List.of(docId.text())), keyId);
    }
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
    if (change == null || isMarkWithoutVersion(values)) {
      return true;
    }
    BigInteger given = field.require(values);
    DeletedRow earlier = predecessor.get().map(this::deleteOf).orElse(null);
    DeletedRow last = lastDelete();
    DeletedRow deleted = last == null ? earlier : last.including(earlier);
    return deleted == null
        || isGreater(given, deleted.version())
        || isNewRow(deleted, given, isNewKey);
  }

  /**
   * Returns whether a record belongs to a later row than a deleted one, although its version is not
   * greater. A row that is inserted again begins its versions again.
   *
   * @throws DefraException INVALID_ARGUMENT if the record may be late as well as a new row
   */
  private boolean isNewRow(DeletedRow deleted, BigInteger given, boolean isNewKey) {
    long position = row.keyChange().position();
    if (position != 0 && deleted.position() != 0 && position != deleted.position()) {
      return position > deleted.position();
    }
    boolean isSamePartition = deleted.partition().equals(partitionName());
    if ((change == Change.INSERT || isNewKey) && deleted.hadDocument()) {
      return true;
    }
    if (change == Change.INSERT && isSamePartition && offset > deleted.offset()) {
      return true;
    }
    if (change == Change.UPDATE || change == Change.DELETE || !field.mayBeFirst(given)) {
      return false;
    }
    boolean isReadAgain = isSamePartition && offset < deleted.offset();
    if (deleted.partition().isEmpty() || isReadAgain) {
      return true;
    }
    throw new DefraException(
        ErrorCode.INVALID_ARGUMENT,
        "a deleted key returns with its first version, so the record is either late or a new row:"
            + " give a new row a greater version than the deleted one had, or write it while the"
            + " sink has no version.field; errors.tolerance=all makes this record a dead letter",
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
    if (change != null && !isMarkWithoutVersion(values)) {
      BigInteger version = field.require(values);
      DeletedRow former = lastDelete();
      if (former != null
          && former.position() != 0
          && former.position() < row.keyChange().position()) {
        entries.write(formerRowEntry(), former.text());
      }
      entries.remove(deleteEntry());
      entries.remove(outdatedDeleteEntry());
      recordFields(docId, new FieldVersions(null), values.keySet(), version);
      if (change == Change.DELETE) {
        recordDelete(docId, version, false);
      }
    }
  }

  /**
   * Removes the values that a record must not write to an existing document. Returns false if the
   * record would mark a newer document as deleted, belongs to a former row of the key, or is an
   * insert that is left without an effect.
   *
   * @param kept fields that the source has not changed
   */
  boolean limitUpdate(
      StoredDocument live, Map<String, Value> values, Set<String> kept, boolean isNewKey) {
    if (change != null) {
      entries.remove(outdatedDeleteEntry());
    }
    if (field.name().isEmpty() || isMarkWithoutVersion(values)) {
      BigInteger last = change == null ? null : field.ifReadable(live);
      if (last != null) {
        recordDelete(live.docId(), last, true);
      }
      values.keySet().removeAll(kept);
      return true;
    }
    BigInteger given = field.require(values);
    if (isOfFormerRow(given)) {
      return false;
    }
    BigInteger stored = field.of(live);
    DeletedRow mark = stored == null || isGreater(given, stored) ? null : markAt(stored);
    if (mark != null && isNewRow(mark, given, isNewKey)) {
      recordCreate(live.docId(), values);
      return true;
    }
    if (mark != null || isGreater(stored, given)) {
      if (change == Change.DELETE) {
        entries.write(outdatedDeleteEntry(), Long.toString(offset));
        return false;
      }
      limitLateUpdate(live, values, given);
      return change != Change.INSERT || !values.isEmpty() || hasIncrements;
    }
    if (change != null) {
      recordFields(live.docId(), fieldVersions(live), values.keySet(), given);
    }
    if (change == Change.DELETE) {
      recordDelete(live.docId(), given, true);
    }
    BigInteger former = field.parse(row.limits().formerVersion());
    // If the document has missed a version, it also lacks values that this record only repeats.
    boolean isVersionMissed = stored != null && isGreater(former, stored);
    if (!isVersionMissed) {
      values.keySet().removeAll(kept);
    }
    return true;
  }

  /**
   * Returns the delete that has only marked the document at this version; {@code null} if there is
   * none, or if the record is a delete, too.
   */
  private @Nullable DeletedRow markAt(BigInteger version) {
    DeletedRow deleted = change == null || change == Change.DELETE ? null : lastDelete();
    return deleted != null && deleted.version().equals(version) ? deleted : null;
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

  private void recordFields(
      DocId docId, FieldVersions versions, Set<String> stated, BigInteger version) {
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

  private Entry formerRowEntry() {
    return entries.entry(collection, VersionEntries.DELETE, List.of(keyId, field.name(), "former"));
  }

  private Entry deleteEntry() {
    return entries.entry(collection, VersionEntries.DELETE, List.of(keyId, field.name()));
  }

  /**
   * Returns the entry that exists while the key's last record in the partition is a late delete.
   */
  private Entry outdatedDeleteEntry() {
    return entries.entry(
        collection,
        VersionEntries.OUTDATED_DELETE,
        List.of(keyId, partition.sink(), partitionName()));
  }

  private Entry fieldsEntry(DocId docId) {
    return entries.entry(collection, VersionEntries.FIELDS, List.of(docId.text()));
  }

  /** Returns whether the operation has a version that is compared. */
  boolean isActive() {
    return change != null;
  }
}
