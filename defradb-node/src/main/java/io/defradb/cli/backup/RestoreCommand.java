package io.defradb.cli.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.backup.BackupTarget;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.LogSettingsReader;
import io.defradb.cli.config.RestoredConfig;
import io.defradb.cli.config.Setting;
import io.defradb.cli.config.Settings;
import io.defradb.cli.start.StartCommand;
import io.defradb.db.restore.RestorePoint;
import io.defradb.document.JsonWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.node.RestoredStore;
import io.defradb.storage.rocksdb.StagedStore;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * The CLI command {@code defradb backup restore}, which makes the store, the keyring and the
 * configuration of a node from a backup.
 */
final class RestoreCommand {
  private RestoreCommand() {}

  static Command command() {
    return Command.named(
            "restore",
            "Make a node in the root directory from a backup",
            BackupGroup.explaining(RestoreCommand::run))
        .taking(BackupGroup.TARGET)
        .with(
            Flag.text("as-of", "Undo the changes after a sequence number or a time (RFC 3339)"),
            BackupGroup.NUMBER,
            Flag.on("new-identity", "Make a node with another peer key and identity"));
  }

  private static void run(Call call) throws IOException {
    Settings settings = Settings.of(call);
    LogSettingsReader.apply(settings);
    int number = BackupGroup.number(call, "backup", 1, 0);
    RestorePoint point = call.word("as-of").map(BackupChoice::parse).orElse(null);
    Path directory = settings.root().resolve(settings.text(Setting.DATA_PATH));
    JsonWriter result;
    try (StagedStore staged = StagedStore.begin(directory);
        BackupTarget target = NamedTarget.of(call).forReading(staged.scratch())) {
      var repository = new BackupRepository(target);
      Backup backup = BackupChoice.choose(repository, number, point);
      BackupManifest manifest = backup.manifest();
      var keys = new LocalKeys(settings, manifest);
      Bytes key = keys.encryption();
      requireKeys(call, keys);
      RestoredConfig.requireAsClosed(settings, manifest.settings());
      repository.extract(manifest, staged.store(), new Transfer(call, "restored", 0));
      result = BackupGroup.describe(new JsonWriter(), backup);
      long seq;
      try (var store = new RestoredStore(staged.store(), manifest, key, StartCommand.natives())) {
        seq = store.prepare(point);
        BackupGroup.documents(result.name("restoredSeq").number(seq), store.documents());
        keys.newerEncryption().ifPresent(store::changeKey);
      }
      keys.store();
      boolean hasKeys = !manifest.keys().fingerprints().isEmpty();
      boolean isConfigured =
          RestoredConfig.write(settings, manifest.settings(), manifest.isEncrypted(), hasKeys);
      staged.commit();
      explain(call.console().err(), isConfigured, seq < manifest.seq());
    }
    BackupGroup.print(call, result.endObject());
  }

  private static void requireKeys(Call call, LocalKeys keys) {
    if (call.isOn("new-identity")) {
      keys.omitIdentity();
    }
    keys.requireStorable();
    List<String> missing = keys.missing();
    if (!missing.isEmpty() && !call.isOn("new-identity")) {
      throw new CommandException(
          "the keyring lacks the node's "
              + String.join(", ", missing)
              + ": provide the keys, or use --new-identity for a node that peers do not know");
    }
  }

  private static void explain(PrintStream err, boolean isConfigured, boolean isUndone) {
    if (!isConfigured) {
      err.println("The existing config.yaml stays; the one in the backup was not used.");
    }
    if (isUndone) {
      err.println(
          "Warning: peers that have the undone changes send them back. Source connectors need a"
              + " new snapshot. Types, rights, materialized views and the positions of sinks are those of the backup.");
    }
    err.println(
        "Rights and fleet members that were revoked after the backup are valid again, until a peer returns the revocation or you repeat it.");
    err.println("The node is restored. Start it only when the original node has stopped.");
  }
}
