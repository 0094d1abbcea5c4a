package io.defradb.cli.config;

import io.defradb.cli.command.Terminal;
import io.defradb.telemetry.LogSettings;
import io.defradb.telemetry.NodeLogging;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Configures the logging of the process (level, format, output, colours) from the {@code log.*}
 * settings. Unknown values mean the default.
 */
public final class LogSettingsReader {
  private LogSettingsReader() {}

  /** Configures the log. */
  public static void apply(Settings settings) {
    NodeLogging.configure(read(settings, Terminal.isColored(isStdout(settings))));
  }

  /**
   * Reads the settings.
   *
   * @param isTerminal whether the output is a terminal that shows colours
   */
  static LogSettings read(Settings settings, boolean isTerminal) {
    return new LogSettings(
        level(settings.text(Setting.LOG_LEVEL)),
        settings.text(Setting.LOG_FORMAT).equals("json"),
        isStdout(settings),
        settings.isOn(Setting.LOG_STACKTRACE),
        settings.isOn(Setting.LOG_SOURCE),
        isTerminal && !settings.isOn(Setting.NO_LOG_COLOR),
        overrides(settings.text(Setting.LOG_OVERRIDES)));
  }

  private static boolean isStdout(Settings settings) {
    return settings.text(Setting.LOG_OUTPUT).equals("stdout");
  }

  private static LogSettings.Level level(String word) {
    return switch (word.toLowerCase(Locale.ROOT)) {
      case "debug" -> LogSettings.Level.DEBUG;
      case "error" -> LogSettings.Level.ERROR;
      case "fatal" -> LogSettings.Level.FATAL;
      default -> LogSettings.Level.INFO;
    };
  }

  /** Parses {@code <name>,level=<level>,...;<name>,...}. */
  private static Map<String, LogSettings.Level> overrides(String text) {
    Map<String, LogSettings.Level> overrides = new HashMap<>();
    for (String override : text.split(";", -1)) {
      String[] parts = override.strip().split(",", -1);
      for (int i = 1; i < parts.length; i++) {
        if (parts[i].startsWith("level=")) {
          overrides.put(parts[0], level(parts[i].substring("level=".length())));
        }
      }
    }
    return overrides;
  }
}
