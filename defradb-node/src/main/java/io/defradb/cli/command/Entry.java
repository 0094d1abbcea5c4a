package io.defradb.cli.command;

import java.util.List;

/** A node in the tree of CLI commands: either a runnable command or a group of subcommands. */
public sealed interface Entry permits Command, Group {
  String name();

  /** Returns a description of one line. */
  String summary();

  /** Returns its own flags; those of its groups apply, too. */
  List<Flag> flags();

  /** Returns a copy that fails for these flags of the groups above it, which it would ignore. */
  Entry rejecting(String... inherited);
}
