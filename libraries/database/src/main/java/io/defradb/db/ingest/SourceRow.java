package io.defradb.db.ingest;

import io.defradb.multiformats.Bytes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes the row of an external table from which an {@link IngestOperation} was derived. The
 * node uses it to follow or reject changes that one record alone does not show.
 *
 * @param keyFormat names and formats of the key's fields, which must not change within a topic;
 *     empty: not checked
 * @param owner the only source that may write to the collection; empty: not checked
 * @param table the table, if the record lists all its columns; empty otherwise
 * @param missing fields of the collection that the table does not have
 * @param isKeepingMissing whether missing fields keep their values, and only reveal renames
 * @param unchanged fields whose values the record omits because they have not changed
 * @param formerKey JSON object with the row's key before the change; {@code null}: the row is new
 * @param isDeletingFormer whether this operation deletes the document of {@code formerKey}
 */
public record SourceRow(
    String keyFormat,
    String owner,
    String table,
    Set<String> missing,
    boolean isKeepingMissing,
    Set<String> unchanged,
    @Nullable Bytes formerKey,
    boolean isDeletingFormer) {

  /** The description of a record about whose source nothing is known. */
  public static final SourceRow UNKNOWN =
      new SourceRow("", "", "", Set.of(), false, Set.of(), null, false);

  public SourceRow {
    missing = Set.copyOf(missing);
    unchanged = Set.copyOf(unchanged);
  }
}
