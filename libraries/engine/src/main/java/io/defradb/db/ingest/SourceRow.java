package io.defradb.db.ingest;

import io.defradb.multiformats.Bytes;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes the row of an external table from which an {@link IngestOperation} was derived. The
 * node uses it to follow or reject changes that one record alone does not show.
 *
 * @param keyFormat names and formats of the key's fields, which must not change within a topic;
 *     empty: not checked
 * @param owner the only source that may write to the collection; empty: not checked
 * @param table the table, if the record is a delete or lists all its columns; empty otherwise
 * @param missing fields of the collection that the table does not have
 * @param units the unit or scale of each field whose stored value does not show it
 * @param decimals key fields of an existing row whose strings may be decimals of another scale
 * @param numbers key fields whose strings are numbers, and match by value. In both sets, {@code
 *     relation.field} names a field in the key of a relation
 * @param unchanged fields whose values the record omits because they have not changed
 */
public record SourceRow(
    String keyFormat,
    String owner,
    String table,
    Set<String> missing,
    Map<String, String> units,
    Set<String> decimals,
    Set<String> numbers,
    Set<String> unchanged,
    KeyChange keyChange,
    UpdateLimits limits) {

  /**
   * The relation of a record to its row's other keys and deleted documents.
   *
   * @param formerKey the row's key before the change; {@code null} if unknown or not needed
   * @param isDeletingFormer whether the operation deletes the document of {@code formerKey}
   * @param nextKey the key with which the row of a delete continues; {@code null} if it is gone
   * @param position the position of the event in the source's log, which the delete and the create
   *     of a key change share; 0 if unknown
   */
  public record KeyChange(
      @Nullable Bytes formerKey, boolean isDeletingFormer, @Nullable Bytes nextKey, long position) {
    public static final KeyChange NONE = new KeyChange(null, false, null, 0);
  }

  /** The description of a record about whose source nothing is known. */
  public static final SourceRow UNKNOWN =
      new SourceRow(
          "",
          "",
          "",
          Set.of(),
          Map.of(),
          Set.of(),
          Set.of(),
          Set.of(),
          KeyChange.NONE,
          UpdateLimits.NONE);

  /** Describes a record of which only a new document gets some fields. */
  public static SourceRow keeping(Set<String> fields) {
    return new SourceRow(
        "",
        "",
        "",
        Set.of(),
        Map.of(),
        Set.of(),
        Set.of(),
        Set.of(),
        KeyChange.NONE,
        new UpdateLimits(fields, "", null, null));
  }

  public SourceRow {
    missing = Set.copyOf(missing);
    units = Map.copyOf(units);
    decimals = Set.copyOf(decimals);
    numbers = Set.copyOf(numbers);
    unchanged = Set.copyOf(unchanged);
  }
}
