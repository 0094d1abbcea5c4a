package io.defradb.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.defradb.text.ControlCharacters;
import io.defradb.text.DateText;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.List;
import java.util.TimeZone;
import org.slf4j.event.KeyValuePair;

/**
 * Formats a Logback event as one human-readable line for the node's log output. The form is {@code
 * Jan _2 15:04:05.000 INF [<file>:<line>] <name> <message> Key=value}.
 */
final class TextLine implements LogLine {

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
    line.append(ControlCharacters.escape(LogText.of(String.valueOf(event.getFormattedMessage()))));
    List<KeyValuePair> pairs = event.getKeyValuePairs();
    if (pairs != null) {
      for (KeyValuePair pair : pairs) {
        line.append(' ').append(ControlCharacters.escape(pair.key));
        line.append('=').append(quoted(text(pair.value)));
      }
    }
    return line.toString();
  }

  private void appendTime(StringBuilder line, long millis) {
    long current = Math.floorDiv(millis, 1000L);
    if (current != second) {
      second = current;
      secondText = text(localTime(millis));
    }
    int rest = (int) (millis - current * 1000);
    line.append(secondText);
    if (rest < 100) {
      line.append(rest < 10 ? "00" : "0");
    }
    line.append(rest);
  }

  /**
   * Returns the local time without a {@link java.time.ZoneId}, which would first open all jars of
   * the class path to look for more time zones.
   */
  private static LocalDateTime localTime(long millis) {
    long local = millis + TimeZone.getDefault().getOffset(millis);
    return LocalDateTime.ofEpochSecond(Math.floorDiv(local, 1000L), 0, ZoneOffset.UTC);
  }

  private static String text(LocalDateTime time) {
    String day = DateText.twoPlaces(time.getDayOfMonth(), ' ');
    String clock = DateText.clock(time.getHour(), time.getMinute(), time.getSecond());
    return DateText.month(time.getMonthValue()) + " " + day + " " + clock + ".";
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

  private static String text(Object value) {
    if (value instanceof Collection<?> items) {
      var list = new StringBuilder("[");
      for (Object item : LogText.of(items)) {
        if (list.length() > 1) {
          list.append(' ');
        }
        list.append(item);
      }
      return list.append(']').toString();
    }
    return LogText.of(String.valueOf(value));
  }

  private static String quoted(String text) {
    if (!text.isEmpty() && isPlain(text)) {
      return text;
    }
    String escaped = text.replace("\\", "\\\\").replace("\"", "\\\"");
    return '"' + ControlCharacters.escape(escaped) + '"';
  }

  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c <= ' ' || c == '"' || c == '=' || ControlCharacters.contains(c)) {
        return false;
      }
    }
    return true;
  }
}
