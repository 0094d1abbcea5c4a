package io.defradb.logging;

import io.defradb.text.ControlCharacters;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.DefaultLoggingEvent;
import org.slf4j.event.KeyValuePair;
import org.slf4j.event.Level;
import org.slf4j.event.LoggingEvent;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;
import org.slf4j.spi.LoggingEventAware;

/**
 * Logs to the SLF4J backend of an application. It appends key-value pairs to the message, and
 * sanitizes both, because their text can come from peers and clients.
 */
final class ApplicationLogger extends LegacyAbstractLogger implements LoggingEventAware {
  private final Logger backend;

  ApplicationLogger(Logger backend) {
    this.backend = backend;
    this.name = backend.getName();
  }

  @Override
  public void log(LoggingEvent event) {
    FormattingTuple message =
        MessageFormatter.arrayFormat(event.getMessage(), event.getArgumentArray());
    write(
        event.getLevel(),
        event.getCallerBoundary(),
        message.getMessage(),
        Objects.requireNonNullElse(event.getKeyValuePairs(), List.of()),
        event.getThrowable() == null ? message.getThrowable() : event.getThrowable());
  }

  @Override
  protected void handleNormalizedLoggingCall(
      Level level,
      @Nullable Marker marker,
      String pattern,
      Object @Nullable [] arguments,
      @Nullable Throwable cause) {
    String message = MessageFormatter.basicArrayFormat(pattern, arguments);
    write(level, getFullyQualifiedCallerName(), message, List.of(), cause);
  }

  private void write(
      Level level,
      String callerBoundary,
      @Nullable String message,
      List<KeyValuePair> pairs,
      @Nullable Throwable cause) {
    String line = KeyValueText.format(message, pairs);
    if (backend instanceof LoggingEventAware structured) { // its formats can also use the pairs
      var event = new DefaultLoggingEvent(level, backend);
      event.setMessage(line);
      event.setThrowable(cause);
      event.setCallerBoundary(callerBoundary);
      pairs.forEach(pair -> event.addKeyValue(pair.key, sanitize(pair.value)));
      structured.log(event);
    } else if (backend instanceof LocationAwareLogger located) {
      located.log(null, callerBoundary, level.toInt(), line, null, cause);
    } else {
      backend.atLevel(level).setCause(cause).log(line);
    }
  }

  private static Object sanitize(@Nullable Object value) {
    return value instanceof Number || value instanceof Boolean
        ? value
        : ControlCharacters.escape(LogText.of(String.valueOf(value)));
  }

  @Override
  protected String getFullyQualifiedCallerName() {
    return AbstractLogger.class.getName();
  }

  @Override
  public boolean isTraceEnabled() {
    return backend.isTraceEnabled();
  }

  @Override
  public boolean isDebugEnabled() {
    return backend.isDebugEnabled();
  }

  @Override
  public boolean isInfoEnabled() {
    return backend.isInfoEnabled();
  }

  @Override
  public boolean isWarnEnabled() {
    return backend.isWarnEnabled();
  }

  @Override
  public boolean isErrorEnabled() {
    return backend.isErrorEnabled();
  }
}
