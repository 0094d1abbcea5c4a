package io.defradb.cli.command;

import org.jspecify.annotations.Nullable;

/**
 * The definition of a command-line flag such as {@code --name}: its long and short name, value type
 * and help text.
 *
 * @param letter short form; {@code null} = none
 * @param initial default value in the help text; empty = not shown
 */
public record Flag(
    String name, @Nullable Character letter, Kind kind, String summary, String initial) {

  /** The type of a flag's value. */
  public enum Kind {
    TEXT,
    /** None, or {@code =true} and {@code =false}. */
    SWITCH,
    /** Values, separated by commas; may be repeated. */
    LIST,
    /** An integer. */
    NUMBER,
    /** Integers, separated by commas; may be repeated. */
    NUMBERS,
    /** A duration such as {@code 1h2m3.5s}. */
    DURATION
  }

  public static Flag text(String name, String summary) {
    return new Flag(name, null, Kind.TEXT, summary, "");
  }

  public static Flag on(String name, String summary) {
    return new Flag(name, null, Kind.SWITCH, summary, "");
  }

  public static Flag list(String name, String summary) {
    return new Flag(name, null, Kind.LIST, summary, "");
  }

  public static Flag number(String name, String summary) {
    return new Flag(name, null, Kind.NUMBER, summary, "");
  }

  public static Flag numbers(String name, String summary) {
    return new Flag(name, null, Kind.NUMBERS, summary, "");
  }

  public static Flag duration(String name, String summary) {
    return new Flag(name, null, Kind.DURATION, summary, "");
  }

  public Flag withShorthand(char shortForm) {
    return new Flag(name, shortForm, kind, summary, initial);
  }

  public Flag withDefault(String value) {
    return new Flag(name, letter, kind, summary, value);
  }

  boolean takesValue() {
    return kind != Kind.SWITCH;
  }
}
