package io.defradb.cli;

import io.defradb.cli.backup.BackupGroup;
import io.defradb.cli.client.ClientGroup;
import io.defradb.cli.client.FleetGroup;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Group;
import io.defradb.cli.command.ProcessText;
import io.defradb.cli.keyring.IdentityGroup;
import io.defradb.cli.keyring.KeyringGroup;
import io.defradb.cli.migrate.MigrateCommand;
import io.defradb.cli.repair.RepairCommands;
import io.defradb.cli.start.ConfigCommand;
import io.defradb.cli.start.RenewFeedCommand;
import io.defradb.cli.start.ServerDumpCommand;
import io.defradb.cli.start.StartCommand;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;

/**
 * The entry point of the {@code defradb} command-line program: builds the command tree, runs the
 * requested command and exits with its code.
 */
public final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    preloadDecimals();
    int code;
    try {
      String[] given = ProcessText.arguments(arguments);
      code = new Dispatcher(root()).run(Console.ofProcess(), given);
    } catch (CommandException notUtf8) {
      System.err.println("Error: " + notUtf8.getMessage());
      code = 1;
    }
    // System.exit searches all jars for a logger, which takes a quarter of a client command.
    if (code != 0 || hasOtherUserThreads()) {
      System.exit(code);
    }
  }

  /**
   * Initializes {@link BigDecimal}, which the JSON parser needs, on another core. Its table of
   * powers would take a sixth of a client command.
   */
  private static void preloadDecimals() {
    Thread.ofPlatform()
        .daemon()
        .name("decimals")
        .start(() -> Objects.requireNonNull(BigDecimal.ONE));
  }

  /** Returns whether other threads would keep the JVM running after {@code main} returns. */
  private static boolean hasOtherUserThreads() {
    var threads = new Thread[Thread.activeCount() + 1];
    int count = Thread.enumerate(threads);
    for (int i = 0; i < count; i++) {
      if (!threads[i].isDaemon() && !threads[i].equals(Thread.currentThread())) {
        return true;
      }
    }
    return count == threads.length; // more have started meanwhile
  }

  static Group root() {
    return new Group(
        "defradb",
        "DefraDB for the JVM: start a node, query and manage a running one",
        GlobalFlags.all(),
        Main::entries);
  }

  private static List<Entry> entries() {
    return List.of(
        BackupGroup.group(),
        ClientGroup.group(),
        CompletionGroup.group(Main::root),
        ConfigCommand.command(),
        FleetGroup.group(),
        IdentityGroup.group(),
        KeyringGroup.group(),
        MigrateCommand.command(),
        RenewFeedCommand.command(),
        RepairCommands.repair(),
        ServerDumpCommand.command(),
        StartCommand.command(),
        RepairCommands.verify(),
        VersionCommand.command());
  }
}
