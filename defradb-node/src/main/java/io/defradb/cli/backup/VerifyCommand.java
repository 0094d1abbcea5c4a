package io.defradb.cli.backup;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.LogSettingsReader;
import io.defradb.cli.config.Settings;
import io.defradb.document.JsonWriter;
import java.io.IOException;

/**
 * The CLI command {@code defradb backup verify}, which restores a backup into a temporary folder
 * and reads all its entries.
 */
final class VerifyCommand {
  private VerifyCommand() {}

  static Command command() {
    return Command.named(
            "verify",
            "Restore a backup into a temporary folder, and read all of it",
            BackupGroup.explaining(VerifyCommand::run))
        .taking(BackupGroup.TARGET)
        .with(
            BackupGroup.NUMBER,
            Flag.text("temp-dir", "Folder with space for the store (default: that of the system)"));
  }

  private static void run(Call call) throws IOException {
    LogSettingsReader.apply(Settings.of(call));
    String parent = call.text("temp-dir").orElse(System.getProperty("java.io.tmpdir"));
    TemporaryRestore.read(
        call,
        call.arguments().getFirst(),
        BackupGroup.number(call, "backup", 1, 0),
        call.console().folder().resolve(parent),
        (backup, store, keyWarnings) -> {
          StoreCheck.run(call, store);
          store.renewFeed();
          keyWarnings.forEach(call::warn);
          JsonWriter json = BackupGroup.describe(new JsonWriter(), backup);
          BackupGroup.documents(json, store.documents()).name("verified").bool(true);
          BackupGroup.print(call, json.endObject());
        });
  }
}
