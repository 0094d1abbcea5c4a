package io.defradb.objects;

import java.util.List;

/**
 * The result of merging two concurrent changes of the same fields. Every node keeps the same
 * values.
 *
 * @param kept the object after the merge; its last values if it is deleted
 * @param lost the same object with the values that have lost
 * @param fields the names of the fields in conflict, sorted
 * @param isDeleted whether the values have lost because the object was deleted
 */
public record Conflict<T>(T kept, T lost, List<String> fields, boolean isDeleted) {
  public Conflict {
    fields = List.copyOf(fields);
  }
}
