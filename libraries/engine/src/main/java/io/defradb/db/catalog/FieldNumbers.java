package io.defradb.db.catalog;

import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Assigns the numbers that identify a collection's fields in stored documents, across all its
 * schema versions. A name has the same number in all versions; a new name gets the next free one.
 * If each version only adds fields to the previous one, a field's number equals its position. Two
 * versions patched from the same one use different numbers for their own fields.
 */
final class FieldNumbers {
  private final Map<String, Integer> numbers = new HashMap<>();
  private int next;

  /** Starts from the stored versions of one collection. */
  FieldNumbers(List<CollectionVersion> known) {
    for (CollectionVersion other : known) {
      for (int place = 0; place < other.fields().size(); place++) {
        int number = other.fieldNumber(place);
        numbers.put(other.fields().get(place).name(), number);
        next = Math.max(next, number + 1);
      }
    }
  }

  /** Returns a version of the collection with field numbers, and reserves those of new names. */
  CollectionVersion assign(CollectionVersion version) {
    List<Integer> given = new ArrayList<>(version.fields().size());
    boolean isPlaced = true;
    for (CollectionField field : version.fields()) {
      Integer number = numbers.get(field.name());
      if (number == null) {
        number = next++;
        numbers.put(field.name(), number);
      }
      isPlaced &= number == given.size();
      given.add(number);
    }
    return version.withFieldNumbers(isPlaced ? List.of() : given);
  }
}
