package io.defradb.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.defradb.error.DefraException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * A Logback appender that writes each log line with a single call, so that lines of several
 * processes on a terminal do not interleave.
 */
final class LineAppender extends AppenderBase<ILoggingEvent> {
  private static final String OWN = "io.defradb.";

  private final LogLine line;
  private final boolean isStacktraceShown;
  private final OutputStream out;

  LineAppender(LogLine line, boolean isStacktraceShown, OutputStream out) {
    this.line = line;
    this.isStacktraceShown = isStacktraceShown;
    this.out = out;
  }

  @Override
  protected void append(ILoggingEvent event) {
    var text =
        new StringBuilder(line.print(event, topLevelPackage(event.getLoggerName()))).append('\n');
    IThrowableProxy failure = event.getThrowableProxy();
    if (failure != null && isTraceWanted(event, failure)) {
      text.append(ThrowableProxyUtil.asString(new LoggedFailure(failure)));
    }
    try {
      out.write(text.toString().getBytes(StandardCharsets.UTF_8));
      out.flush();
    } catch (IOException lost) {
      return; // a full disk may have space for the next line
    }
  }

  /**
   * Returns whether to print the stack trace. The message is enough for a {@link DefraException};
   * any other exception is a bug.
   */
  private boolean isTraceWanted(ILoggingEvent event, IThrowableProxy failure) {
    boolean isExpected =
        failure instanceof ThrowableProxy proxy && proxy.getThrowable() instanceof DefraException;
    return isStacktraceShown || (event.getLevel() == Level.ERROR && !isExpected);
  }

  /** Returns the top-level package: {@code io.defradb.db.feed.Log} logs as {@code db}. */
  private static String topLevelPackage(String loggerName) {
    if (!loggerName.startsWith(OWN)) {
      return loggerName;
    }
    int end = loggerName.indexOf('.', OWN.length());
    return end < 0 ? loggerName.substring(OWN.length()) : loggerName.substring(OWN.length(), end);
  }
}
