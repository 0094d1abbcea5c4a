package io.defradb.cli.command;

import java.util.List;
import java.util.function.Supplier;

/**
 * A named group of CLI subcommands with the flags that they share, such as {@code client} in {@code
 * defradb client query}.
 *
 * @param flags flags of all commands in the group
 * @param entries created when first needed
 * @param defaultCommand the entry that runs if other words follow the group; empty = none
 */
public record Group(
    String name,
    String summary,
    List<Flag> flags,
    Supplier<List<Entry>> entries,
    String defaultCommand)
    implements Entry {
  public Group(String name, String summary, List<Flag> flags, Supplier<List<Entry>> entries) {
    this(name, summary, flags, entries, "");
  }

  public Group(String name, String summary, Supplier<List<Entry>> entries) {
    this(name, summary, List.of(), entries);
  }

  @Override
  public Group rejecting(String... inherited) {
    return new Group(
        name,
        summary,
        flags,
        () -> entries.get().stream().map(it -> it.rejecting(inherited)).toList(),
        defaultCommand);
  }
}
