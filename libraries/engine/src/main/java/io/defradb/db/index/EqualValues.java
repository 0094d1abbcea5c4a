package io.defradb.db.index;

import io.defradb.document.DateTimes;
import io.defradb.document.DecimalStrings;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import java.time.Instant;
import java.util.TreeMap;

/**
 * Gives one form to the values that filters treat as equal, for indexes and groups: an instant in
 * all time zones, a decimal at all scales, zero with both signs, and an integer as a float.
 */
public final class EqualValues {
  private static final int WHOLE_SECOND_IN_UTC_CHARS = 20;
  private static final String OFFSET_MAX = "24:59";
  private static final long OFFSET_SECONDS_MAX = (24 * 60 + 59) * 60;

  private EqualValues() {}

  /** Returns a value that is an equal record for all equal values of a kind. */
  public static Value key(FieldKind kind, Value value) {
    return kind == FieldKind.DECIMAL ? DecimalStrings.sortKey(value) : normal(kind, value);
  }

  /** Returns whether {@link #normal} changes any values of a kind. */
  static boolean hasSeveralForms(FieldKind kind) {
    FieldKind element = kind.element();
    return switch (element == null ? kind : element) {
      case DATE_TIME, FLOAT64, FLOAT32, JSON -> true;
      default -> false;
    };
  }

  /** Returns the usual form of a time or of floats, which is a value of the same kind. */
  static Value normal(FieldKind kind, Value value) {
    if (!hasSeveralForms(kind)) {
      return value;
    }
    return switch (value) {
      case Value.Null _, Value.Bool _ -> value;
      case Value.Int(long whole) ->
          kind == FieldKind.FLOAT32 ? new Value.Float32(whole) : new Value.Float64(whole);
      case Value.Float64(double real) -> new Value.Float64(real + 0.0);
      case Value.Float32(float real) -> new Value.Float32(real + 0.0f);
      case Value.Text text -> kind == FieldKind.DATE_TIME ? inUtc(text) : text;
      case Value.Items(var items) ->
          new Value.Items(items.stream().map(it -> normal(kind, it)).toList());
      case Value.Fields(var fields) -> {
        var members = new TreeMap<>(fields);
        members.replaceAll((name, member) -> normal(kind, member));
        yield new Value.Fields(members);
      }
    };
  }

  /** Returns a time in UTC, or with the largest offset if its year in UTC is not 0 to 9999. */
  private static Value inUtc(Value.Text time) {
    if (time.value().length() == WHOLE_SECOND_IN_UTC_CHARS && time.value().charAt(13) == ':') {
      return time;
    }
    Instant instant;
    try {
      instant = DateTimes.instant(time.value());
    } catch (DefraException noTime) {
      return time; // a peer can store any string
    }
    String text = instant.toString();
    if (text.startsWith("-")) {
      text = instant.plusSeconds(OFFSET_SECONDS_MAX).toString().replace("Z", "+" + OFFSET_MAX);
    } else if (text.startsWith("+")) {
      text = instant.minusSeconds(OFFSET_SECONDS_MAX).toString().replace("Z", "-" + OFFSET_MAX);
    }
    return new Value.Text(DateTimes.canonical(text));
  }
}
