package io.defradb.telemetry;

import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import io.defradb.logging.LogText;
import io.defradb.text.ControlCharacters;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an exception for Logback so that the messages in its stack trace, which may contain client
 * data, are sanitized and have their line breaks escaped.
 */
record LoggedFailure(IThrowableProxy failure) implements IThrowableProxy {
  @Override
  public @Nullable String getMessage() {
    return text(failure.getMessage());
  }

  @Override
  public @Nullable String getOverridingMessage() {
    return text(failure.getOverridingMessage());
  }

  private static @Nullable String text(@Nullable String message) {
    return message == null ? null : ControlCharacters.escape(LogText.of(message));
  }

  @Override
  public String getClassName() {
    return failure.getClassName();
  }

  @Override
  public StackTraceElementProxy[] getStackTraceElementProxyArray() {
    return failure.getStackTraceElementProxyArray();
  }

  @Override
  public int getCommonFrames() {
    return failure.getCommonFrames();
  }

  @Override
  public @Nullable IThrowableProxy getCause() {
    IThrowableProxy cause = failure.getCause();
    return cause == null ? null : new LoggedFailure(cause);
  }

  @Override
  public IThrowableProxy @Nullable [] getSuppressed() {
    IThrowableProxy[] suppressed = failure.getSuppressed();
    return suppressed == null
        ? null
        : Arrays.stream(suppressed).map(LoggedFailure::new).toArray(IThrowableProxy[]::new);
  }

  @Override
  public boolean isCyclic() {
    return failure.isCyclic();
  }
}
