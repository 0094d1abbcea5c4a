package io.defradb.cli.command;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates the boolean, integer and duration values of command-line flags, with the error messages
 * of the Go implementation of DefraDB. Error messages that name Go packages are the Go node's,
 * because its clients compare them.
 */
public final class FlagValues {
  private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]+");
  private static final Pattern PART = Pattern.compile("([0-9]+[.]?[0-9]*|[.][0-9]+)(\\D*)");
  private static final Pattern DURATION =
      Pattern.compile("[+-]?(0|(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|μs|ms|s|m|h))+)");

  private static final Set<String> ON = Set.of("1", "t", "T", "true", "TRUE", "True");
  private static final Set<String> OFF = Set.of("0", "f", "F", "false", "FALSE", "False");

  private FlagValues() {}

  /** Returns whether a value turns a switch on, in a flag, the environment or a file. */
  public static boolean isOn(String value) {
    return ON.contains(value);
  }

  /** Returns whether a value turns a switch off. */
  public static boolean isOff(String value) {
    return OFF.contains(value);
  }

  /** Returns the error of a value; {@code null} = valid. */
  static @Nullable String validate(Flag.Kind kind, String value) {
    String error = error(kind, value);
    String expected =
        switch (kind) {
          case SWITCH -> "true or false";
          case DURATION -> "a duration such as 30s, 5m or 1h30m";
          default -> "an integer of 64 bits";
        };
    return error == null ? null : error + "; give " + expected;
  }

  private static @Nullable String error(Flag.Kind kind, String value) {
    return switch (kind) {
      case TEXT, LIST -> null;
      case SWITCH -> isOn(value) || isOff(value) ? null : notA("ParseBool", value);
      case NUMBER -> number("ParseInt", value);
      case NUMBERS -> {
        for (String one : value.split(",", -1)) {
          String error = number("Atoi", one);
          if (error != null) {
            yield error;
          }
        }
        yield null;
      }
      case DURATION -> duration(value);
    };
  }

  private static @Nullable String number(String parser, String value) {
    if (!NUMBER.matcher(value).matches()) {
      return notA(parser, value);
    }
    try {
      Long.parseLong(value);
      return null;
    } catch (NumberFormatException tooLong) {
      return "strconv." + parser + ": parsing \"" + value + "\": value out of range";
    }
  }

  private static String notA(String parser, String value) {
    return "strconv." + parser + ": parsing \"" + value + "\": invalid syntax";
  }

  private static @Nullable String duration(String value) {
    if (DURATION.matcher(value).matches()) {
      return null;
    }
    var part = PART.matcher(value.replaceFirst("^[+-]", ""));
    if (!part.lookingAt()) {
      return "time: invalid duration \"" + value + "\"";
    }
    String unit = part.group(2).replaceFirst("[.]$", "");
    return unit.isEmpty()
        ? "time: missing unit in duration \"" + value + "\""
        : "time: unknown unit \"" + unit + "\" in duration \"" + value + "\"";
  }
}
