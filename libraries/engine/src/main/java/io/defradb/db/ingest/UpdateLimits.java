package io.defradb.db.ingest;

import io.defradb.multiformats.Bytes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes how a record is kept from undoing later writes to its document.
 *
 * @param kept fields that only a new document gets, because the source has not changed them
 * @param version a field whose stored value must not be greater than the record's; empty: none
 * @param change the change of the row; {@code null}: the version is only compared with that of an
 *     active document, and not in a delete
 * @param formerVersion JSON object with the row's version before the change; {@code null}: unknown
 */
public record UpdateLimits(
    Set<String> kept, String version, @Nullable Change change, @Nullable Bytes formerVersion) {
  /** Lets the record write all its values. */
  public static final UpdateLimits NONE = new UpdateLimits(Set.of(), "", null, null);

  /** The change of a row at its source, as far as the record states it. */
  public enum Change {
    /** The row was inserted, or read by a snapshot. */
    INSERT,
    UPDATE,
    /** The row was deleted. The operation may only mark its document as deleted. */
    DELETE,
    /** The record is a plain row or a tombstone. */
    UNKNOWN
  }

  public UpdateLimits {
    kept = Set.copyOf(kept);
  }
}
