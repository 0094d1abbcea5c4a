package io.defradb.cli.command;

import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * One parsed invocation of a CLI command: its positional arguments, flag values and console
 * streams, as passed to the command's action.
 *
 * @param words names of the groups and the command
 * @param arguments all that are not flags
 * @param flags values by flag name; a switch has {@code true} or {@code false}
 * @param warnings the warnings that this invocation has printed
 */
public record Call(
    Console console,
    List<String> words,
    List<String> arguments,
    Map<String, List<String>> flags,
    Set<String> warnings) {

  public Call(
      Console console,
      List<String> words,
      List<String> arguments,
      Map<String, List<String>> flags) {
    this(console, words, arguments, flags, ConcurrentHashMap.newKeySet());
  }

  /** Prints a warning, unless this invocation has printed it before. */
  public void warn(String text) {
    if (warnings.add(text)) {
      console.err().println("Warning: " + text);
    }
  }

  /** Returns the value of a flag. */
  public Optional<String> text(String flag) {
    List<String> values = list(flag);
    return values.isEmpty() ? Optional.empty() : Optional.of(values.getLast());
  }

  public boolean isOn(String flag) {
    return text(flag).map(Boolean::parseBoolean).orElse(false);
  }

  /** Returns whether a flag was given, also as an empty list. */
  public boolean isGiven(String flag) {
    return flags.containsKey(flag);
  }

  /**
   * Throws if one of the flags is given.
   *
   * @param subject what has no use for them, for the error message
   */
  public void requireAbsent(String subject, String... unused) {
    for (String flag : unused) {
      if (isGiven(flag)) {
        throw new CommandException("--" + flag + " does not apply to " + subject);
      }
    }
  }

  /** Returns all values of a flag, in order. */
  public List<String> list(String flag) {
    return flags.getOrDefault(flag, List.of());
  }

  /** Returns an argument, or empty if it is missing. {@code -} reads the standard input. */
  public Optional<String> argument(int index) throws IOException {
    if (index >= arguments.size()) {
      return Optional.empty();
    }
    String argument = arguments.get(index);
    return Optional.of(
        argument.equals("-") ? console.readInput() : TextEncoding.withoutMark(argument));
  }

  /**
   * Returns the content of the file in the flag {@code fileFlag}, or the argument at {@code index}.
   */
  public Optional<String> textOrFile(int index, String fileFlag) throws IOException {
    Optional<String> file = file(index, fileFlag);
    return file.isPresent() ? file.map(console::readFile) : argument(index);
  }

  /** Returns the file that replaces the argument at {@code index}. Throws if both are given. */
  public Optional<String> file(int index, String fileFlag) {
    if (isGiven(fileFlag) && index < arguments.size()) {
      throw new CommandException("give the text as an argument or by --" + fileFlag + ", not both");
    }
    return text(fileFlag);
  }
}
