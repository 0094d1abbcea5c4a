package io.defradb.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.defradb.logging.KeyValueText;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;

/**
 * Formats a Logback event as one human-readable line for the node's log output. The form is {@code
 * Jan _2 15:04:05.000 INF [<file>:<line>] <name> <message> Key=value}.
 */
final class TextLine implements LogLine {

  /** The formatter has its own month names, because loading locale data delays a start. */
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder()
          .appendText(ChronoField.MONTH_OF_YEAR, monthNames())
          .appendPattern(" ppd HH:mm:ss.")
          .toFormatter(Locale.ROOT);

  private final boolean isColored;
  private final boolean isSourceShown;
  private long second = Long.MIN_VALUE;
  private String secondText = "";

  TextLine(boolean isColored, boolean isSourceShown) {
    this.isColored = isColored;
    this.isSourceShown = isSourceShown;
  }

  @Override
  public String print(ILoggingEvent event, String loggerName) {
    var line = new StringBuilder(160);
    appendTime(line, event.getTimeStamp());
    line.append(' ');
    appendLevel(line, event.getLevel());
    if (isSourceShown) {
      StackTraceElement place = event.getCallerData()[0];
      line.append(' ').append(place.getFileName()).append(':').append(place.getLineNumber());
    }
    line.append(' ').append(loggerName).append(' ');
    line.append(KeyValueText.format(event.getFormattedMessage(), event.getKeyValuePairs()));
    return line.toString();
  }

  /** Appends the time. The formatter runs once per second, because every request logs a line. */
  private void appendTime(StringBuilder line, long millis) {
    long current = Math.floorDiv(millis, 1000L);
    if (current != second) {
      second = current;
      secondText = TIME.format(localTime(millis));
    }
    int fraction = Math.floorMod(millis, 1000);
    line.append(secondText).append(fraction / 100).append(fraction / 10 % 10).append(fraction % 10);
  }

  private static Map<Long, String> monthNames() {
    Map<Long, String> names = new HashMap<>();
    for (String name : "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ", -1)) {
      names.put(names.size() + 1L, name);
    }
    return names;
  }

  private static OffsetDateTime localTime(long millis) {
    int offsetSeconds = TimeZone.getDefault().getOffset(millis) / 1000;
    return Instant.ofEpochMilli(millis).atOffset(ZoneOffset.ofTotalSeconds(offsetSeconds));
  }

  private void appendLevel(StringBuilder line, Level level) {
    String word =
        switch (level.toInt()) {
          case Level.ERROR_INT -> "ERR";
          case Level.WARN_INT -> "WRN";
          case Level.INFO_INT -> "INF";
          default -> "DBG";
        };
    if (isColored) {
      String code = word.equals("ERR") ? "91" : word.equals("WRN") ? "93" : "92";
      line.append("\u001b[").append(code).append('m').append(word).append("\u001b[0m");
    } else {
      line.append(word);
    }
  }
}
