package io.defradb.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.defradb.document.JsonWriter;
import io.defradb.logging.LogText;
import io.defradb.text.ControlCharacters;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import org.slf4j.event.KeyValuePair;

/**
 * Formats a Logback event as one line of JSON for the node's log output. The form is {@code
 * {"$time":…,"$level":…,["$source":…,]"$msg":…,"$name":…,<keys>}}.
 */
final class JsonLine implements LogLine {
  private final boolean isSourceShown;

  JsonLine(boolean isSourceShown) {
    this.isSourceShown = isSourceShown;
  }

  @Override
  public String print(ILoggingEvent event, String loggerName) {
    Instant time =
        event.getInstant() == null
            ? Instant.ofEpochMilli(event.getTimeStamp())
            : event.getInstant();
    var json = new JsonWriter();
    json.beginObject();
    json.name("$time").string(time.toString());
    json.name("$level").string(event.getLevel().toString());
    if (isSourceShown) {
      StackTraceElement place = event.getCallerData()[0];
      json.name("$source").beginObject();
      json.name("function").string(place.getClassName() + "." + place.getMethodName());
      json.name("file").string(String.valueOf(place.getFileName()));
      json.name("line").number(place.getLineNumber()).endObject();
    }
    json.name("$msg").string(LogText.of(String.valueOf(event.getFormattedMessage())));
    json.name("$name").string(loggerName);
    List<KeyValuePair> pairs = event.getKeyValuePairs();
    if (pairs != null) {
      for (KeyValuePair pair : pairs) {
        write(json.name(pair.key), pair.value);
      }
    }
    json.endObject();
    // Escapes the control characters that JSON allows; they can only occur in strings.
    return ControlCharacters.escape(
        new String(json.unsafeArray(), 0, json.length(), StandardCharsets.UTF_8));
  }

  private static void write(JsonWriter json, Object value) {
    if (value instanceof Collection<?> items) {
      json.beginArray();
      LogText.of(items).forEach(item -> write(json, item));
      json.endArray();
    } else if (value instanceof Boolean flag) {
      json.bool(flag);
    } else if (value instanceof Integer || value instanceof Long) {
      json.number(((Number) value).longValue());
    } else {
      json.string(LogText.of(String.valueOf(value)));
    }
  }
}
