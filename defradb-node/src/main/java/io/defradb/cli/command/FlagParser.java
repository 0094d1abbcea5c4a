package io.defradb.cli.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Splits a command line into flags and positional arguments, with the error messages of the Go
 * implementation of DefraDB. Supports {@code --name value}, {@code --name=value}, {@code -n value},
 * {@code -nvalue} and combined switches such as {@code -ab}; after {@code --} there are only
 * arguments.
 *
 * <p>It rejects what an unset variable of a script leaves behind: an empty value, list item or
 * argument, and a flag in the place of a value. So no command can take these for "all" or "off".
 */
final class FlagParser {
  static final String HELP = "help";

  static final Flag HELP_FLAG = Flag.on(HELP, "help for this command").withShorthand('h');

  /** The arguments and flags of a command line. */
  record Parsed(List<String> arguments, Map<String, List<String>> flags) {}

  private final List<Flag> flags;
  private final List<String> given;
  private final List<String> arguments = new ArrayList<>();
  private final Map<String, List<String>> values = new HashMap<>();
  private int next;

  /** The switch that the previous word turned on; {@code null} = none. */
  private @Nullable Flag turnedOn;

  private FlagParser(List<Flag> flags, List<String> given) {
    this.flags = flags;
    this.given = given;
  }

  /**
   * Parses a command line.
   *
   * @param flags allowed flags; help is always allowed
   */
  static Parsed parse(List<Flag> flags, List<String> given) {
    List<Flag> all = new ArrayList<>(flags);
    all.add(HELP_FLAG);
    return new FlagParser(all, given).parse();
  }

  private Parsed parse() {
    while (next < given.size()) {
      String word = given.get(next++);
      Flag previous = turnedOn;
      turnedOn = null;
      if (word.equals("--")) {
        arguments.addAll(given.subList(next, given.size()));
        next = given.size();
      } else if (word.startsWith("--")) {
        readLong(word);
      } else if (word.startsWith("-") && word.length() > 1) {
        readShort(word);
      } else {
        requireNoValue(previous, word);
        arguments.add(word);
      }
    }
    if (arguments.contains("")) {
      throw new CommandException(
          "argument " + (arguments.indexOf("") + 1) + " is empty: give a value, or omit it");
    }
    return new Parsed(arguments, values);
  }

  private void readLong(String word) {
    int equals = word.indexOf('=');
    String name = equals < 0 ? word.substring(2) : word.substring(2, equals);
    if (name.isEmpty() || name.startsWith("-")) {
      throw new CommandException("bad flag syntax: " + word);
    }
    Flag flag =
        flags.stream()
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow(() -> new CommandException("unknown flag: --" + name));
    if (equals >= 0) {
      put(flag, word.substring(equals + 1));
    } else if (!flag.takesValue()) {
      turnOn(flag);
    } else {
      put(flag, nextWord("--" + name));
    }
  }

  private void readShort(String word) {
    for (int at = 1; at < word.length(); at++) {
      char letter = word.charAt(at);
      Flag flag =
          flags.stream()
              .filter(it -> it.letter() != null && it.letter() == letter)
              .findFirst()
              .orElseThrow(() ->
                  new CommandException("unknown shorthand flag: '" + letter + "' in " + word));
      String rest = word.substring(at + 1);
      if (rest.startsWith("=")) {
        put(flag, rest.substring(1));
        return;
      }
      if (flag.takesValue()) {
        put(flag, rest.isEmpty() ? nextWord("'" + letter + "' in " + word) : rest);
        return;
      }
      turnOn(flag);
    }
  }

  private void turnOn(Flag flag) {
    put(flag, "true");
    turnedOn = flag;
  }

  /**
   * Throws if {@code --flag false} was written for a switch. It would be on, since only {@code
   * --flag=false} turns it off.
   */
  private static void requireNoValue(@Nullable Flag previous, String word) {
    if (previous != null && word.equalsIgnoreCase("false")) {
      throw invalid(previous, word, "write --" + previous.name() + "=false");
    }
  }

  private String nextWord(String flag) {
    if (next == given.size()) {
      throw new CommandException("flag needs an argument: " + flag);
    }
    String word = given.get(next++);
    if (flags.stream().anyMatch(it -> isWrittenAs(it, word))) {
      throw new CommandException(
          "flag needs an argument: " + flag + " is followed by the flag " + word.split("=", 2)[0]);
    }
    return word;
  }

  private static boolean isWrittenAs(Flag flag, String word) {
    String name = word.split("=", 2)[0];
    return name.equals("--" + flag.name())
        || (flag.letter() != null && name.equals("-" + flag.letter()));
  }

  private void put(Flag flag, String value) {
    if (value.isEmpty() && !flag.mayBeEmpty()) {
      throw invalid(flag, value, "the value is empty; give one, or omit the flag");
    }
    String error = FlagValues.validate(flag.kind(), value);
    if (error != null) {
      throw invalid(flag, value, error);
    }
    switch (flag.kind()) {
      case SWITCH -> set(flag, FlagValues.isOn(value) ? "true" : "false");
      case TEXT, NUMBER, DURATION -> set(flag, value);
      case LIST, NUMBERS -> add(flag, value);
    }
  }

  /** The error omits the values, which can be keys. */
  private void set(Flag flag, String value) {
    List<String> earlier = values.put(flag.name(), List.of(value));
    if (earlier != null && !earlier.contains(value) && !flag.isOverridable()) {
      throw new CommandException("--" + flag.name() + " is given twice, but takes only one value");
    }
  }

  private void add(Flag flag, String list) {
    List<String> items = list.isEmpty() ? List.of() : List.of(list.split(",", -1));
    if (items.stream().anyMatch(String::isBlank)) {
      throw invalid(flag, list, "an item of the list is empty");
    }
    values.computeIfAbsent(flag.name(), _ -> new ArrayList<>()).addAll(items);
  }

  private static CommandException invalid(Flag flag, String value, String error) {
    String name = (flag.letter() == null ? "" : "-" + flag.letter() + ", ") + "--" + flag.name();
    return new CommandException(
        "invalid argument \"" + value + "\" for \"" + name + "\" flag: " + error);
  }
}
