package io.defradb.connect.sink.mapping;

import io.defradb.document.DateTimes;
import io.defradb.error.DefraException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses date and time strings in Kafka records, in RFC 3339 and the variants that databases and
 * programming languages write. The variants have a space instead of {@code T}, an offset such as
 * {@code +0000} or {@code +02}, no seconds, or a date alone, which means midnight in UTC. A time
 * without an offset is ambiguous and rejected.
 */
final class DateTimeTexts {
  private static final Pattern FORM =
      Pattern.compile(
          "(?<date>\\d{4}-\\d\\d-\\d\\d)"
              + "(?:[Tt ](?<minutes>\\d{1,2}:\\d\\d)(?<seconds>:\\d\\d(?:[.,]\\d+)?)?"
              + " ?(?:[Zz]|(?<hour>[-+]\\d\\d)(?::?(?<minute>\\d\\d))?)(?:\\[[^\\]]+])?|Z)?");

  private DateTimeTexts() {}

  /** Returns a value as DateTime text with its offset. */
  static String of(Object value) {
    if (value instanceof Number) {
      throw new UnmappableRecordException(
          "the unit of a numeric time is unknown: send records with a schema, or convert the"
              + " field with Kafka's TimestampConverter");
    }
    String text = value.toString();
    Matcher parts = FORM.matcher(text);
    if (!(value instanceof CharSequence) || !parts.matches()) {
      throw new UnmappableRecordException(
          "a value is not a DateTime, which has an offset and a year from 0000 to 9999");
    }
    try {
      return DateTimes.canonical(parts.group("minutes") == null ? midnight(parts) : moment(parts));
    } catch (DefraException e) {
      throw new UnmappableRecordException(
          "a string is not a DateTime", Map.of("Reason", String.valueOf(e.getMessage())));
    }
  }

  private static String midnight(Matcher parts) {
    return parts.group("date") + "T00:00:00Z";
  }

  private static String moment(Matcher parts) {
    String seconds = parts.group("seconds");
    String hour = parts.group("hour");
    String minute = parts.group("minute");
    return parts.group("date")
        + "T"
        + parts.group("minutes")
        + (seconds == null ? ":00" : seconds)
        + (hour == null ? "Z" : hour + ":" + (minute == null ? "00" : minute));
  }
}
