package io.defradb.http;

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

  private static final String[] MONTHS = {
    "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"
  };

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
    String day = DAYS[weekday] + ", " + twoDigits(time.getDayOfMonth());
    String month = MONTHS[time.getMonthValue() - 1] + " " + time.getYear();
    String minute = twoDigits(time.getHour()) + ":" + twoDigits(time.getMinute());
    return day + " " + month + " " + minute + ":" + twoDigits(time.getSecond()) + " GMT";
  }

  private static String twoDigits(int number) {
    return (number < 10 ? "0" : "") + number;
  }
}
