package io.defradb.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.io.OutputStream;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback for a node process in code, because reading a configuration file would slow
 * down startup. Only the command line calls it; an application that embeds a node configures
 * logging itself.
 */
public final class NodeLogging {
  private static final String PROVIDER = "slf4j.provider";

  private NodeLogging() {}

  /**
   * Replaces any earlier configuration. Call it before the first use of logging, so that Logback
   * does not search for a configuration file and all loggers are those of a node process.
   */
  public static void configure(LogSettings settings) {
    if (System.getProperty(PROVIDER) == null) {
      System.setProperty(PROVIDER, BareLogback.class.getName());
      System.setProperty("slf4j.internal.verbosity", "WARN");
    }
    configure(settings, settings.isStdout() ? System.out : System.err);
  }

  /** Configures logging to the given stream. */
  static void configure(LogSettings settings, OutputStream out) {
    if (!(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
      return;
    }
    context.reset();
    LogLine line =
        settings.isJson()
            ? new JsonLine(settings.isSourceShown())
            : new TextLine(settings.isColored(), settings.isSourceShown());
    var appender = new LineAppender(line, settings.isStacktraceShown(), out);
    appender.setContext(context);
    appender.start();
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    root.setLevel(level(settings.level()));
    root.addAppender(appender);
    if (settings.level() != LogSettings.Level.DEBUG) {
      context.getLogger("io.netty").setLevel(Level.ERROR);
      context.getLogger("graphql").setLevel(Level.ERROR);
      context.getLogger("org.shredzone").setLevel(Level.ERROR);
      context.getLogger("org.freedesktop").setLevel(Level.ERROR);
    }
    settings.overrides().forEach((name, level) -> context.getLogger(name).setLevel(level(level)));
  }

  private static Level level(LogSettings.Level level) {
    return switch (level) {
      case DEBUG -> Level.DEBUG;
      case INFO -> Level.INFO;
      case ERROR -> Level.ERROR;
      case FATAL -> Level.OFF;
    };
  }
}
