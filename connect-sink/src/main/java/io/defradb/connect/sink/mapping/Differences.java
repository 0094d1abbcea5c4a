package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.document.FieldKind;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of an update event to amounts for counters. The event repeats each value of
 * its row, so only the difference from the value before it has not been counted yet.
 */
final class Differences {
  private Differences() {}

  /**
   * Adds a zero for each counter that an update has set to null, so that its former value is
   * subtracted.
   */
  static void countNullAsZero(
      ObjectNode increments,
      Set<String> counters,
      @Nullable RecordFields before,
      RecordFields after) {
    for (String name : counters) {
      if (before != null
          && before.value(name) != null
          && after.has(name)
          && after.value(name) == null) {
        increments.put(name, 0);
      }
    }
  }

  /**
   * Subtracts the former values from the increments.
   *
   * @param before the row before the update; {@code null} if the event does not have it
   */
  static void subtract(
      ObjectNode increments,
      @Nullable RecordFields before,
      CollectionSchema shape,
      FieldValues values) {
    for (String name : increments.properties().stream().map(Map.Entry::getKey).toList()) {
      if (before == null) {
        throw new UnmappableRecordException(
            "an update event lacks the former value of a field in crdt.increment.fields, so the"
                + " amount is unknown: give the table REPLICA IDENTITY FULL",
            Map.of("Field", name));
      }
      RecordFields.Entry entry = before.get(name);
      if (entry == null || entry.value() == null) {
        continue;
      }
      FieldKind kind = shape.require(name);
      JsonNode former = values.toJson(name, entry, kind);
      JsonNode current = increments.get(name);
      switch (kind) {
        case INT ->
            increments.put(name, Math.subtractExact(current.longValue(), former.longValue()));
        case FLOAT32 -> increments.put(name, current.floatValue() - former.floatValue());
        default -> increments.put(name, current.doubleValue() - former.doubleValue());
      }
    }
  }
}
