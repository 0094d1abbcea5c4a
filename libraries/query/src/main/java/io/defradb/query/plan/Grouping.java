package io.defradb.query.plan;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Aggregate;
import io.defradb.request.CommitSelect;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Validates that a {@code groupBy} query selects only what a group can return, and that other
 * queries do not use {@code _group}. It allows the keys, the documents that keys refer to, and the
 * members of the group with their aggregates.
 */
public final class Grouping {
  private Grouping() {}

  /**
   * Validates selections.
   *
   * @param groupBy the keys; null if the request is not grouped and must not name {@code _group}
   */
  public static void check(@Nullable List<String> groupBy, List<Selection> selections) {
    for (Selection selection : selections) {
      if (groupBy == null) {
        checkUngrouped(selection);
      } else {
        checkGrouped(groupBy, selection);
      }
    }
  }

  static boolean isGroup(Selection selection) {
    return (selection instanceof Select select && select.name().equals(Select.GROUP))
        || (selection instanceof CommitSelect commits && commits.kind() == CommitSelect.Kind.GROUP);
  }

  private static void checkUngrouped(Selection selection) {
    boolean isGroupNamed =
        isGroup(selection)
            || (selection instanceof Aggregate aggregate
                && aggregate.targets().stream().anyMatch(it -> it.host().equals(Select.GROUP)));
    if (isGroupNamed) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST, "_group may only be referenced when within a groupBy request");
    }
  }

  private static void checkGrouped(List<String> groupBy, Selection selection) {
    switch (selection) {
      case Selection.Field(_, String name) when !isKey(name, groupBy) -> throw noKey(name);
      case Select select -> requireOfGroup(select.name(), groupBy);
      case Aggregate aggregate ->
          aggregate.targets().forEach(it -> requireOfGroup(it.host(), groupBy));
      case CommitSelect commits when !isGroup(commits) -> throw noKey("_version");
      default -> {}
    }
  }

  /** Rejects a relation or list that can differ among the members of a group. */
  private static void requireOfGroup(String name, List<String> groupBy) {
    if (!name.equals(Select.GROUP)
        && !groupBy.contains(name)
        && !groupBy.contains(name + Relations.KEY_SUFFIX)
        && !groupBy.contains(FieldResolver.DOC_ID)) {
      throw noKey(name);
    }
  }

  /**
   * Returns whether groups by {@code keys} have the field: it is a key, or the DocID of a relation
   * among the keys.
   */
  public static boolean isKey(String name, List<String> keys) {
    return keys.stream().anyMatch(it -> it.equals(name) || name.equals(it + Relations.KEY_SUFFIX));
  }

  /** Creates the error for a field that groups do not have. */
  public static DefraException noKey(String name) {
    return new DefraException(
        ErrorCode.INVALID_REQUEST,
        "cannot select a non-group-by field at group-level",
        "Field",
        name);
  }
}
