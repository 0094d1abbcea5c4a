package io.defradb.cli.repair;

import io.defradb.cli.backup.BackupGroup;
import io.defradb.cli.backup.TemporaryRestore;
import io.defradb.cli.client.ClientGroup;
import io.defradb.cli.client.VerifyRequest;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.LogSettingsReader;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.cli.start.NodeConfigs;
import io.defradb.cli.start.StartCommand;
import io.defradb.db.Database;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.node.NodeConfig;
import io.defradb.node.StoreRepair;
import io.defradb.text.Quantities;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The CLI commands {@code defradb verify} and {@code defradb repair}. */
public final class RepairCommands {
  private RepairCommands() {}

  public static Command verify() {
    return Command.named(
            "verify",
            "Check the store of a running or stopped node for damage",
            RepairCommands::runVerify)
        .with(
            ClientGroup.IDENTITY,
            Flag.number(
                "rate",
                "Megabytes per second to read; 0 for no limit (default: 32 on a running node)"));
  }

  public static Command repair() {
    return Command.named(
            "repair",
            "Repair the store of a stopped node",
            BackupGroup.explaining(RepairCommands::runRepair))
        .with(
            Flag.list("peer", "Peers that have the lost documents, as /ip4/…/p2p/ID"),
            Flag.text(
                "backup",
                "Folder, archive or S3 address with backups that have the lost documents"),
            Flag.text(
                "temp-dir", "Folder with space for that backup (default: that of the system)"),
            Flag.on("accept-loss", "Continue without what cannot be recovered"),
            Flag.on("force", "Rebuild the store even if it is intact"));
  }

  private static void runVerify(Call call) throws IOException {
    Settings settings = Settings.of(call);
    var printer = new FindingPrinter(call.console());
    Optional<String> rate = call.text("rate").map(megabytes -> megabytes + "MB");
    Path directory = settings.root().resolve(settings.text(Setting.DATA_PATH));
    if (!call.isGiven("url") && !settings.isInMemory() && StoreRepair.isStopped(directory)) {
      call.console().err().println("Checking the stopped node's store in " + directory);
      StoreRepair.verify(config(settings), printer, Quantities.parseSize(rate.orElse("0")));
    } else {
      call.console().err().println("Checking the node at " + settings.text(Setting.ADDRESS));
      VerifyRequest.run(call, rate.orElse(null), printer);
    }
    if (printer.count() > 0) {
      throw new CommandException(
          printer.hasDamage()
              ? "the store is damaged: stop the node, and run `defradb repair`"
              : "the store is intact, but the documents above break rules of their types: update or delete them");
    }
    call.console().out().println("No damage found.");
  }

  private static void runRepair(Call call) throws IOException {
    NodeConfig config = config(Settings.of(call));
    Optional<String> target = call.text("backup");
    if (target.isEmpty()) {
      call.requireAbsent("a repair without --backup", "temp-dir");
      runRepair(call, config, null);
      return;
    }
    String parent = call.text("temp-dir").orElse(System.getProperty("java.io.tmpdir"));
    TemporaryRestore.read(
        call,
        target.get(),
        0,
        call.console().folder().resolve(parent),
        (backup, store, keyWarnings) -> runRepair(call, config, store.database()));
  }

  private static void runRepair(Call call, NodeConfig config, @Nullable Database backup) {
    var options =
        new StoreRepair.Options(
            call.list("peer"), backup, call.isOn("accept-loss"), call.isOn("force"));
    var printer = new FindingPrinter(call.console());
    StoreRepair.Result result;
    try {
      result = new StoreRepair(config, options, printer, call.console().err()::println).run();
    } catch (DefraException failure) {
      throw failure.code() == ErrorCode.STORAGE_LOCKED
          ? new CommandException("stop the node first", failure)
          : failure;
    }
    call.console()
        .out()
        .println(
            switch (result) {
              case INTACT -> "No damage found.";
              case REPAIRED ->
                  printer.count() == 0
                      ? "Repaired. Nothing was lost."
                      : "Repaired, with the losses above.";
              case INCOMPLETE ->
                  throw new CommandException(
                      "the node can start, but lacks the data above. Repeat with another --peer or --backup, or give them up with --accept-loss");
              case REJECTED ->
                  throw new CommandException(
                      "a repair would lose the data above. Nothing was changed. Name a --peer or a --backup for lost documents, restore a backup, or add --accept-loss");
            });
  }

  private static NodeConfig config(Settings settings) {
    LogSettingsReader.apply(settings);
    return NodeConfigs.of(settings, StartCommand.natives());
  }
}
