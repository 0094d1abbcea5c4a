package io.defradb.telemetry;

import java.util.Map;

/**
 * The logging configuration of a node.
 *
 * @param isJson whether each line is a JSON object instead of text
 * @param isStdout whether to log to standard output instead of standard error
 * @param isStacktraceShown whether to print the stack trace of every failure, not only of
 *     unexpected ones
 * @param isSourceShown whether to print the source file and line of each log call
 * @param isColored whether to use colours, for terminals
 * @param overrides levels by logger name
 */
public record LogSettings(
    Level level,
    boolean isJson,
    boolean isStdout,
    boolean isStacktraceShown,
    boolean isSourceShown,
    boolean isColored,
    Map<String, Level> overrides) {

  /** The values of {@code --log-level}. */
  public enum Level {
    DEBUG,
    INFO,
    ERROR,
    FATAL
  }

  public LogSettings {
    overrides = Map.copyOf(overrides);
  }
}
