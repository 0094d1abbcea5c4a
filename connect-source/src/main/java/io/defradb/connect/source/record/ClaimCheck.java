package io.defradb.connect.source.record;

import io.defradb.client.Change;
import io.defradb.connect.source.settings.EventFormat.Oversize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks oversized Kafka change events with the claim check pattern: removes the largest values,
 * which consumers can then fetch from the DefraDB node. A header lists the removed values, and the
 * event's CID identifies the version of the document. Immutable.
 */
final class ClaimCheck {
  /** The header that lists removed values, such as {@code after.photo,before.photo}. */
  static final String HEADER = "defradb.claim";

  private final Oversize oversize;

  ClaimCheck(Oversize oversize) {
    this.oversize = oversize;
  }

  /** The images of a document as they are sent. */
  record Fitted(@Nullable Struct before, @Nullable Struct after, List<String> leftOut) {}

  private record Value(String image, Field field, long bytes) {
    String name() {
      return image + "." + field.name();
    }
  }

  /**
   * Removes values until the event fits. Throws ConnectException if oversized events are errors.
   */
  Fitted fit(Change<?> entry, @Nullable Struct before, @Nullable Struct after) {
    if (!oversize.mode().hasThreshold()
        || JsonSize.atMost(before) + JsonSize.atMost(after) <= oversize.bytesMax()) {
      return new Fitted(before, after, List.of());
    }
    List<Value> values = new ArrayList<>();
    addValues("before", before, values);
    addValues("after", after, values);
    long bytes = values.stream().mapToLong(Value::bytes).sum();
    if (bytes <= oversize.bytesMax()) {
      return new Fitted(before, after, List.of());
    }
    if (oversize.mode() == Oversize.Mode.FAIL) {
      throw new ConnectException(
          "An event of "
              + entry.docId()
              + " in "
              + entry.collection()
              + " (CID "
              + entry.cid()
              + ") has about "
              + bytes
              + " bytes, more than event.oversize.threshold.bytes. Set"
              + " event.oversize.handling.mode=claim to send it without its largest values.");
    }
    return without(greatest(values, bytes), before, after);
  }

  /** Returns the fewest values whose removal makes the rest fit. */
  private List<Value> greatest(List<Value> values, long bytes) {
    values.sort(Comparator.comparingLong(Value::bytes).reversed());
    List<Value> greatest = new ArrayList<>();
    long rest = bytes;
    for (Value value : values) {
      if (rest <= oversize.bytesMax()) {
        break;
      }
      greatest.add(value);
      rest -= value.bytes();
    }
    return greatest;
  }

  private static Fitted without(
      List<Value> values, @Nullable Struct before, @Nullable Struct after) {
    List<String> names = values.stream().map(Value::name).sorted().toList();
    return new Fitted(without(names, "before", before), without(names, "after", after), names);
  }

  private static @Nullable Struct without(List<String> names, String image, @Nullable Struct row) {
    if (row == null) {
      return null;
    }
    Struct rest = new Struct(row.schema());
    for (Field field : row.schema().fields()) {
      if (!names.contains(image + "." + field.name())) {
        rest.put(field, row.get(field));
      }
    }
    return rest;
  }

  private static void addValues(String image, @Nullable Struct row, List<Value> values) {
    if (row != null) {
      for (Field field : row.schema().fields()) {
        values.add(new Value(image, field, JsonSize.of(row.get(field))));
      }
    }
  }
}
