package io.defradb.http.connection;

import io.defradb.text.DateText;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/**
 * Formats the current time for the {@code Date} header of HTTP responses, and caches the text for a
 * second. For one event loop.
 */
final class HttpDate {
  private static final long SECONDS_PER_DAY = 86_400;

  /** The epoch began on a Thursday. Asking {@code java.time} would load its formatters. */
  private static final String[] DAYS = {"Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"};

  private long second;
  private String text = "";

  String now() {
    long current = System.currentTimeMillis() / 1000;
    if (current != second) {
      second = current;
      text = format(current);
    }
    return text;
  }

  /** Formats a time without the formatters of Java and Netty, which first load locale data. */
  static String format(long epochSecond) {
    var time = LocalDateTime.ofEpochSecond(epochSecond, 0, ZoneOffset.UTC);
    int weekday = Math.floorMod(Math.floorDiv(epochSecond, SECONDS_PER_DAY), DAYS.length);
    String day = DAYS[weekday] + ", " + DateText.twoPlaces(time.getDayOfMonth(), '0');
    String month = DateText.month(time.getMonthValue()) + " " + time.getYear();
    String clock = DateText.clock(time.getHour(), time.getMinute(), time.getSecond());
    return day + " " + month + " " + clock + " GMT";
  }
}
