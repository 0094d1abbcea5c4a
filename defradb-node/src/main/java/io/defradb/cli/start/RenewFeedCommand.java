package io.defradb.cli.start;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.LogSettingsReader;
import io.defradb.cli.config.Settings;
import io.defradb.node.FeedRenewal;
import io.defradb.node.NodeConfig;

/**
 * The CLI command {@code defradb renew-feed}, which starts a new change feed in the store of a
 * stopped node after the store was restored from a backup.
 */
public final class RenewFeedCommand {
  private RenewFeedCommand() {}

  public static Command command() {
    return Command.named(
            "renew-feed",
            "Start a new change feed after a restore from a backup",
            RenewFeedCommand::run)
        .taking(Arguments.none())
        .with(Flag.on("accept-loss", "Continue without the writes of a damaged write-ahead log"));
  }

  private static void run(Call call) {
    Settings settings = Settings.of(call);
    LogSettingsReader.apply(settings);
    NodeConfig config = NodeConfigs.of(settings, StartCommand.natives());
    if (config.store().isInMemory() || !FeedRenewal.run(config, call.isOn("accept-loss"))) {
      throw new CommandException("there is no store in " + config.store().directory());
    }
  }
}
