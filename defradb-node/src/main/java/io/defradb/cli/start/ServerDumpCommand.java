package io.defradb.cli.start;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.config.LogSettingsReader;
import io.defradb.cli.config.Settings;
import io.defradb.logging.Loggers;
import io.defradb.node.NodeConfig;
import io.defradb.node.StoreDump;
import org.slf4j.Logger;

/**
 * The CLI command {@code defradb server-dump}, which prints the content of a stopped node's store
 * to the log output for debugging.
 */
public final class ServerDumpCommand {
  private ServerDumpCommand() {}

  public static Command command() {
    return Command.named(
        "server-dump", "Dump everything that a stopped node has stored", ServerDumpCommand::run);
  }

  private static void run(Call call) {
    Settings settings = Settings.of(call);
    LogSettingsReader.apply(settings);
    NodeConfig config = NodeConfigs.of(settings, StartCommand.natives());
    Logger log = Loggers.get("cli");
    log.info("Dumping DB state...");
    if (config.store().isInMemory()) {
      throw new CommandException("server-side dump is only supported for the Badger datastore");
    }
    if (!StoreDump.logAll(config)) {
      throw new CommandException(
          "open " + config.store().directory() + ": no such file or directory");
    }
  }
}
