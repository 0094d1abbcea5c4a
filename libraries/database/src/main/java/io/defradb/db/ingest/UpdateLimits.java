package io.defradb.db.ingest;

import io.defradb.db.StoredDocument;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Map;
import java.util.Set;

/**
 * Keeps a record from undoing what others have written to an existing document.
 *
 * @param kept fields that only a new document gets, because the source has not changed them
 * @param version a field whose stored value must not be greater than the record's; empty: none
 */
public record UpdateLimits(Set<String> kept, String version) {
  /** Lets the record write all its values. */
  public static final UpdateLimits NONE = new UpdateLimits(Set.of(), "");

  private static final Set<FieldKind> VERSION_KINDS = Set.of(FieldKind.INT, FieldKind.DATE_TIME);

  public UpdateLimits {
    kept = Set.copyOf(kept);
  }

  /** Throws INVALID_ARGUMENT unless the values have a version that can be compared. */
  void requireVersion(IngestCollection collection, Map<String, Value> values) {
    if (!version.isEmpty()
        && (values.getOrDefault(version, Value.NULL).isNull()
            || !VERSION_KINDS.contains(collection.kinds().kindOf(version)))) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the version must be an Int or DateTime field outside the key, with a value in every record",
          "Field",
          version);
    }
  }

  /** Returns whether the document has a later version than the values. */
  boolean isOutdated(
      IngestCollection collection, StoredDocument stored, Map<String, Value> values) {
    if (version.isEmpty()) {
      return false;
    }
    int position = collection.position(version);
    if (stored.isHidden(position)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "not authorized to read the version", "Field", version);
    }
    Value given = values.get(version);
    Value current = stored.value(position);
    if (current instanceof Value.Int later && given instanceof Value.Int earlier) {
      return later.value() > earlier.value();
    }
    return current instanceof Value.Text later
        && given instanceof Value.Text earlier
        && DateTimes.instant(later.value()).isAfter(DateTimes.instant(earlier.value()));
  }
}
