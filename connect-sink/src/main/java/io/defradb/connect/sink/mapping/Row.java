package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Describes the source's row of an {@link Operation}. The node remembers keys and columns of each
 * table, which no single task can, and compares the description with them.
 *
 * @param keyFormat names and formats of the key's fields; empty = not checked
 * @param owner the topic or table that the collection is named after; empty = not checked
 * @param table the table, if the record lists all its columns; empty otherwise
 * @param missing fields of the collection that the table does not have
 * @param isKeepingMissing whether missing fields keep their values, and only reveal renames
 * @param unchanged fields whose values the record omits because they have not changed
 * @param formerKey the row's key before the change; {@code null} = not needed, or the row is new
 * @param isDeletingFormer whether the operation deletes the document of {@code formerKey}
 */
public record Row(
    String keyFormat,
    String owner,
    String table,
    Set<String> missing,
    boolean isKeepingMissing,
    Set<String> unchanged,
    @Nullable ObjectNode formerKey,
    boolean isDeletingFormer) {

  /** The description for an operation that identifies its document by the DocID. */
  public static final Row UNKNOWN = new Row("", "", "", Set.of(), false, Set.of(), null, false);
}
