package io.defradb.cli.command;

import org.jspecify.annotations.Nullable;

/**
 * The definition of a command-line flag such as {@code --name}: its long and short name, value type
 * and help text.
 *
 * @param letter short form; {@code null} = none
 * @param initial default value in the help text; empty = not shown
 * @param mayBeEmpty whether an empty value has a meaning; otherwise it is an error
 * @param isOverridable whether a later value replaces an earlier one; otherwise that is an error
 */
public record Flag(
    String name,
    @Nullable Character letter,
    Kind kind,
    String summary,
    String initial,
    boolean mayBeEmpty,
    boolean isOverridable) {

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
    return new Flag(name, null, Kind.TEXT, summary, "", false, false);
  }

  public static Flag on(String name, String summary) {
    return new Flag(name, null, Kind.SWITCH, summary, "", false, false);
  }

  public static Flag list(String name, String summary) {
    return new Flag(name, null, Kind.LIST, summary, "", false, false);
  }

  public static Flag number(String name, String summary) {
    return new Flag(name, null, Kind.NUMBER, summary, "", false, false);
  }

  public static Flag numbers(String name, String summary) {
    return new Flag(name, null, Kind.NUMBERS, summary, "", false, false);
  }

  public static Flag duration(String name, String summary) {
    return new Flag(name, null, Kind.DURATION, summary, "", false, false);
  }

  public Flag withShorthand(char shortForm) {
    return new Flag(name, shortForm, kind, summary, initial, mayBeEmpty, isOverridable);
  }

  public Flag withDefault(String value) {
    return new Flag(name, letter, kind, summary, value, mayBeEmpty, isOverridable);
  }

  /** Accepts an empty value. Use it only if that value selects less, and ends no protection. */
  public Flag allowingEmpty() {
    return new Flag(name, letter, kind, summary, initial, true, isOverridable);
  }

  /** Lets the last value count, as for a setting to which a script has given a default. */
  public Flag overridable() {
    return new Flag(name, letter, kind, summary, initial, mayBeEmpty, true);
  }

  boolean takesValue() {
    return kind != Kind.SWITCH;
  }
}
