package io.defradb.http;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;

/**
 * Formats the current time for the {@code Date} header of HTTP responses, and caches the text for a
 * second. For one event loop.
 */
final class HttpDate {
  private long second;
  private String text = "";

  @SuppressWarnings("JavaUtilDate") // java.time would first load the names of days and months
  String now() {
    long current = System.currentTimeMillis() / 1000;
    if (current != second) {
      second = current;
      text = DateFormatter.format(new Date(current * 1000));
    }
    return text;
  }
}
