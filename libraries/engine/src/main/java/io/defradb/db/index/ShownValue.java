package io.defradb.db.index;

import io.defradb.document.Decimals;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Formats field values for the error message of a unique index violation. Lists are shown in
 * brackets, objects as maps, and times with their zone.
 */
final class ShownValue {
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuu-MM-dd HH:mm:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .appendPattern(" xx")
          .toFormatter(Locale.ROOT);

  private ShownValue() {}

  static String of(FieldKind kind, Value value) {
    return switch (value) {
      case Value.Null _ -> "<nil>";
      case Value.Bool(boolean flag) -> Boolean.toString(flag);
      case Value.Int(long whole) -> Long.toString(whole);
      case Value.Float64(double real) -> Decimals.messageText(real);
      case Value.Float32(float real) -> Decimals.messageText(real);
      case Value.Text(String text) -> kind == FieldKind.DATE_TIME ? time(text) : text;
      case Value.Items(var items) -> list(kind, items);
      case Value.Fields(var fields) -> map(kind, fields);
    };
  }

  private static String time(String text) {
    try {
      OffsetDateTime time = OffsetDateTime.parse(text);
      String zone = time.getOffset().equals(ZoneOffset.UTC) ? "UTC" : zoneName(time);
      return TIME.format(time) + " " + zone;
    } catch (DateTimeParseException e) {
      return text;
    }
  }

  private static String zoneName(OffsetDateTime time) {
    return DateTimeFormatter.ofPattern("xx", Locale.ROOT).format(time);
  }

  private static String list(FieldKind kind, List<Value> values) {
    var shown = new StringJoiner(" ", "[", "]");
    values.forEach(value -> shown.add(of(kind, value)));
    return shown.toString();
  }

  private static String map(FieldKind kind, Map<String, Value> members) {
    var shown = new StringJoiner(" ", "map[", "]");
    members.forEach((name, value) -> shown.add(name + ":" + of(kind, value)));
    return shown.toString();
  }
}
