package io.defradb.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of looking up a command line in the tree of CLI commands: the enclosing groups, the
 * command found and the remaining words.
 *
 * @param groups from the root down
 * @param end a command, or the last group if the next word is not one of its entries
 * @param rest all other words
 */
record CommandLookup(List<Group> groups, Entry end, List<String> rest) {

  /**
   * Finds the command by the words that are neither flags nor their values. An unknown flag is
   * assumed to have a value.
   */
  static CommandLookup find(Group root, List<String> given) {
    List<Group> groups = new ArrayList<>();
    List<String> rest = new ArrayList<>(given);
    Entry at = root;
    while (at instanceof Group group) {
      groups.add(group);
      int next = firstWord(groups, rest);
      Optional<Entry> found = next < 0 ? Optional.empty() : entry(group, rest.get(next));
      if (found.isPresent()) {
        rest.remove(next);
      } else if (!List.of("-h", "--help").containsAll(rest)) {
        found = entry(group, group.defaultCommand());
      }
      if (found.isEmpty()) {
        break;
      }
      at = found.get();
    }
    return new CommandLookup(groups, at, rest);
  }

  private static Optional<Entry> entry(Group group, String name) {
    return group.entries().get().stream().filter(entry -> entry.name().equals(name)).findFirst();
  }

  /** Returns the word that should name an entry of the last group; empty if there is none. */
  Optional<String> unknownWord() {
    int next = end instanceof Group ? firstWord(groups, rest) : -1;
    return next < 0 ? Optional.empty() : Optional.of(rest.get(next));
  }

  /** Returns all flags that apply. */
  List<Flag> flags() {
    List<Flag> flags = new ArrayList<>();
    groups.forEach(group -> flags.addAll(group.flags()));
    if (end instanceof Command command) {
      command.flags().forEach(own -> flags.removeIf(flag -> flag.name().equals(own.name())));
      flags.addAll(command.flags());
    }
    return flags;
  }

  /** Returns the names of the groups and the command, from the root down. */
  List<String> words() {
    List<String> words = new ArrayList<>();
    groups.forEach(group -> words.add(group.name()));
    if (end instanceof Command) {
      words.add(end.name());
    }
    return words;
  }

  /** Returns the index of the first word that is not a flag or a flag's value; -1 = none. */
  private static int firstWord(List<Group> groups, List<String> given) {
    for (int i = 0; i < given.size() && !given.get(i).equals("--"); i++) {
      String word = given.get(i);
      if (!word.isEmpty() && !word.startsWith("-")) {
        return i;
      }
      if (takesNext(groups, word)) {
        i++;
      }
    }
    return -1;
  }

  private static boolean takesNext(List<Group> groups, String word) {
    boolean isLong = word.startsWith("--");
    if (word.contains("=") || !(isLong || word.length() == 2)) {
      return false;
    }
    return groups.stream()
        .flatMap(group -> group.flags().stream())
        .filter(flag -> word.equals(isLong ? "--" + flag.name() : "-" + flag.letter()))
        .allMatch(Flag::takesValue);
  }
}
