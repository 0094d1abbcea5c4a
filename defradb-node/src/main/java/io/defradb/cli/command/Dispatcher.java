package io.defradb.cli.command;

import io.defradb.error.DefraException;
import io.defradb.error.FileReason;
import io.defradb.text.NearestName;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Parses a command line, runs the CLI command that it names or prints help, and converts exceptions
 * to error messages and exit codes.
 */
public final class Dispatcher {
  private final Group root;

  public Dispatcher(Group root) {
    this.root = root;
  }

  /**
   * Runs one command line.
   *
   * @return the exit code: 0, 1 after an error, that of an {@link ExitStatusException}, or {@value
   *     BrokenPipeException#EXIT_CODE} if the reader of the results closed the pipe
   */
  public int run(Console console, String... given) {
    try {
      dispatch(console, List.of(given));
      return 0;
    } catch (BrokenPipeException e) {
      return BrokenPipeException.EXIT_CODE;
    } catch (ExitStatusException e) {
      return e.exitCode();
    } catch (DefraException e) {
      console.err().println("Error: " + e.getMessage());
      advice(e, given).ifPresent(console.err()::println);
    } catch (InvalidPathException e) {
      console.err().println("Error: open " + e.getInput() + ": " + FileReason.of(e));
    } catch (Exception e) {
      console.err().println("Error: " + Optional.ofNullable(e.getMessage()).orElse(e.toString()));
      advice(e, given).ifPresent(console.err()::println);
    } catch (OutOfMemoryError e) {
      console
          .err()
          .println("Error: not enough memory: DEFRADB_JAVA_OPTS=-Xmx2g gives this command more");
    } finally {
      console.out().flush();
      console.err().flush();
    }
    return 1;
  }

  /** Returns the remedy for an error whose text is that of the Go node. */
  private static Optional<String> advice(Exception failure, String... given) {
    String message = String.valueOf(failure.getMessage());
    if (message.startsWith("unknown command") || message.startsWith("unknown flag")) {
      return LaterCommands.hint(message.startsWith("unknown flag"), given);
    }
    if (message.contains("strconv.Atoi") && List.of(given).contains("patch")) {
      return Optional.of(
          "A patch can only add fields, at /TYPE/Fields/-. Mark an unused field with @deprecated.");
    }
    return message.contains("dial tcp")
        ? Optional.of(
            "No node responds at this address. Start one with `defradb start`, or name a running node with --url.")
        : Optional.empty();
  }

  private void dispatch(Console console, List<String> given) throws Exception {
    if (!given.isEmpty() && given.get(0).equals("help")) {
      CommandLookup topic = CommandLookup.find(root, given.subList(1, given.size()));
      requireKnown(topic);
      help(console, topic);
      return;
    }
    CommandLookup route = CommandLookup.find(root, given);
    if (route.end() instanceof Command command) {
      run(console, route, command);
      return;
    }
    requireKnown(route);
    if (parse(route, route.rest()).flags().containsKey(FlagParser.HELP) || given.isEmpty()) {
      help(console, route);
      return;
    }
    console.err().print(usage(route) + "\n");
    throw new CommandException("\"" + String.join(" ", route.words()) + "\" needs a command");
  }

  /** Throws if the word after a group is not one of its commands. */
  private static void requireKnown(CommandLookup route) {
    Optional<String> unknown = route.unknownWord();
    if (unknown.isPresent() && route.end() instanceof Group group) {
      String name = String.join(" ", route.words());
      throw new CommandException(
          "unknown command \"%s\" for \"%s\"%s\nRun '%s --help' for usage."
              .formatted(unknown.get(), name, suggestions(group, unknown.get()), name));
    }
  }

  /** Returns similar commands: those that begin with the text or are at most two edits away. */
  private static String suggestions(Group group, String given) {
    String typed = given.toLowerCase(Locale.ROOT);
    String near =
        group.entries().get().stream()
            .map(Entry::name)
            .filter(name -> name.startsWith(typed) || NearestName.distance(typed, name) <= 2)
            .map(name -> "\t" + name + "\n")
            .collect(Collectors.joining());
    return near.isEmpty() ? "" : "\n\nDid you mean this?\n" + near;
  }

  private static void run(Console console, CommandLookup route, Command command) throws Exception {
    FlagParser.Parsed parsed = parse(route, route.rest());
    if (parsed.flags().containsKey(FlagParser.HELP)) {
      help(console, route);
      return;
    }
    String error = command.arguments().validate(parsed.arguments().size());
    if (error != null && command.arguments().equals(Arguments.none())) {
      error =
          "unknown command \"%s\" for \"%s\""
              .formatted(parsed.arguments().getFirst(), String.join(" ", route.words()));
    }
    if (error != null) {
      throw new CommandException(error);
    }
    List<String> missing = new ArrayList<>();
    for (String flag : command.required()) {
      if (!parsed.flags().containsKey(flag)) {
        missing.add("\"" + flag + "\"");
      }
    }
    if (!missing.isEmpty()) {
      throw new CommandException("required flag(s) " + String.join(", ", missing) + " not set");
    }
    Map<String, List<String>> flags = parsed.flags();
    command.action().run(new Call(console, route.words(), parsed.arguments(), flags));
  }

  private static FlagParser.Parsed parse(CommandLookup route, List<String> rest) {
    return FlagParser.parse(route.flags(), rest);
  }

  private static void help(Console console, CommandLookup route) {
    console.out().print(route.end().summary() + "\n\n" + usage(route));
  }

  private static String usage(CommandLookup route) {
    String name = String.join(" ", route.words());
    var text = new StringBuilder("Usage:\n  ").append(name);
    if (route.end() instanceof Command command) {
      String arguments = command.arguments().text();
      text.append(" [flags]").append(arguments.isEmpty() ? "" : " " + arguments).append("\n\n");
      text.append("Flags:\n").append(options(command.flags(), true));
    } else if (route.end() instanceof Group group) {
      text.append(" [command]\n\nAvailable Commands:\n");
      for (Entry entry : group.entries().get()) {
        text.append(String.format("  %-16s %s%n", entry.name(), entry.summary()));
      }
      text.append("\nFlags:\n").append(options(group.flags(), true));
    }
    List<Flag> above = new ArrayList<>();
    for (Group group : route.groups()) {
      if (group != route.end()) {
        above.addAll(group.flags());
      }
    }
    if (!above.isEmpty()) {
      text.append("\nGlobal Flags:\n").append(options(above, false));
    }
    return text.toString();
  }

  private static String options(List<Flag> flags, boolean hasHelp) {
    List<Flag> shown = new ArrayList<>(flags);
    if (hasHelp) {
      shown.add(FlagParser.HELP_FLAG);
    }
    return FlagTable.of(shown);
  }
}
