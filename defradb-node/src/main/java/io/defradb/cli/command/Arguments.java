package io.defradb.cli.command;

import org.jspecify.annotations.Nullable;

/**
 * The minimum and maximum number of positional arguments that a CLI command accepts, with their
 * description for the help text.
 *
 * @param text description of the arguments in help texts
 */
public record Arguments(String text, int min, int max) {
  private static final int MANY = Integer.MAX_VALUE;

  /** Accepts any number. */
  public static Arguments free(String text) {
    return new Arguments(text, 0, MANY);
  }

  /** Accepts none; an argument is reported as an unknown command. */
  public static Arguments none() {
    return new Arguments("", 0, 0);
  }

  public static Arguments exactly(int count, String text) {
    return new Arguments(text, count, count);
  }

  public static Arguments between(int min, int max, String text) {
    return new Arguments(text, min, max);
  }

  public static Arguments atLeast(int min, String text) {
    return new Arguments(text, min, MANY);
  }

  /** Returns the error for a number of arguments; {@code null} = accepted. */
  @Nullable String validate(int given) {
    if (given >= min && given <= max) {
      return null;
    }
    if (min == max) {
      return "accepts " + min + " arg(s), received " + given;
    }
    return max == MANY
        ? "requires at least " + min + " arg(s), only received " + given
        : "accepts between " + min + " and " + max + " arg(s), received " + given;
  }
}
