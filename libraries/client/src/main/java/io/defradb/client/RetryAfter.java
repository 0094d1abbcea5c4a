package io.defradb.client;

import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;

/**
 * Parses the {@code Retry-After} header (RFC 9110): a number of seconds, or a date. A date is
 * relative to the response's {@code Date}, so that clocks may differ.
 */
final class RetryAfter {
  private static final Duration MAX = Duration.ofMinutes(10);

  private RetryAfter() {}

  /** Returns the requested pause, at most ten minutes; zero if the header is missing or invalid. */
  static Duration of(HttpHeaders headers) {
    String value = headers.firstValue("Retry-After").orElse("").strip();
    Duration wait =
        value.matches("\\d{1,9}")
            ? Duration.ofSeconds(Long.parseLong(value))
            : until(headers, value);
    return wait.isNegative() ? Duration.ZERO : wait.compareTo(MAX) > 0 ? MAX : wait;
  }

  private static Duration until(HttpHeaders headers, String end) {
    try {
      return Duration.between(date(headers.firstValue("Date").orElse("")), date(end));
    } catch (DateTimeException e) {
      return Duration.ZERO;
    }
  }

  private static ZonedDateTime date(String text) {
    return ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME);
  }
}
