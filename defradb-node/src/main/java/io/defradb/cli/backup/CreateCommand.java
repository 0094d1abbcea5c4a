package io.defradb.cli.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.backup.BackupTarget;
import io.defradb.backup.BackupWriter;
import io.defradb.backup.KeepRule;
import io.defradb.backup.StoredChunks;
import io.defradb.cli.client.ClientGroup;
import io.defradb.cli.client.NodeDownload;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.Secret;
import io.defradb.cli.config.Settings;
import io.defradb.document.JsonWriter;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The CLI command {@code defradb backup create}, which copies a running node to a target. */
final class CreateCommand {
  private static final int MEGABYTES_PER_SECOND = 32;

  private CreateCommand() {}

  static Command command() {
    return Command.named(
            "create",
            "Write a complete backup of a running node",
            BackupGroup.explaining(CreateCommand::run))
        .taking(BackupGroup.TARGET)
        .with(
            ClientGroup.IDENTITY,
            Flag.on("full", "Copy all files again, also those that the target has"),
            Flag.on("include-keys", "Include the keys, under " + Settings.BACKUP_PASSPHRASE),
            Flag.number("keep", "Delete all but this many backups"),
            Flag.number("keep-days", "Delete older backups, except those that --keep keeps"),
            Flag.on("new-store", "Accept a node with another store than the target's backups"),
            Flag.number("rate", "Megabytes per second to read from the node; 0 for no limit")
                .withDefault(String.valueOf(MEGABYTES_PER_SECOND)));
  }

  private static void run(Call call) throws IOException {
    Settings settings = Settings.of(call);
    String passphrase = call.isOn("include-keys") ? passphrase(settings) : null;
    KeepRule rule = keepRule(call, passphrase);
    var transfer =
        new Transfer(call, "copied", BackupGroup.number(call, "rate", 0, MEGABYTES_PER_SECOND));
    PrintStream err = call.console().err();
    try (BackupTarget target = NamedTarget.of(call).forWriting()) {
      var repository = new BackupRepository(target);
      List<Backup> earlier =
          repository.all(damage -> err.println("Warning: " + damage.getMessage()));
      var stored =
          new StoredChunks(repository, new Transfer(call, "of earlier backups checked", 0));
      var writer =
          new BackupWriter(
              repository,
              stored,
              earlier,
              target.expiresObjects() || call.isOn("full"),
              call.isOn("new-store"),
              transfer);
      Backup backup;
      try (InputStream response = request(call, writer, passphrase != null)) {
        backup = writer.write(response, passphrase, new SecureRandom());
      }
      explainKeys(backup.manifest(), err);
      if (passphrase != null) {
        warnOfNewPassphrase(call, earlier, passphrase);
      }
      explainOtherStores(earlier, backup.manifest(), err);
      if (!NamedTarget.of(call).isStream()) {
        JsonWriter json = BackupGroup.describe(new JsonWriter(), backup);
        json.name("addedBytes").number(writer.addedBytes()).name("deleted").beginArray();
        rule.apply(repository, stored, backup.manifest(), Instant.now(), call::warn)
            .forEach(number -> json.number((long) number));
        BackupGroup.print(call, json.endArray().endObject());
      }
    }
  }

  private static String passphrase(Settings settings) {
    Secret passphrase = settings.backupPassphrase();
    if (!passphrase.isGiven()) {
      throw new CommandException(
          "--include-keys needs "
              + Settings.BACKUP_PASSPHRASE
              + " in the environment or the secret file");
    }
    return passphrase.forNew();
  }

  private static void warnOfNewPassphrase(Call call, List<Backup> earlier, String passphrase) {
    earlier.stream()
        .filter(it -> it.manifest().keys().areIncluded())
        .reduce((older, newer) -> newer)
        .filter(last -> !LocalKeys.opens(last.manifest().keys(), passphrase))
        .ifPresent(last ->
            call.warn(
                "the passphrase differs from that of backup "
                    + last.number()
                    + ". Make sure that you have kept the new passphrase"));
  }

  private static KeepRule keepRule(Call call, @Nullable String passphrase) {
    boolean hasAge = call.isGiven("keep-days");
    if (NamedTarget.of(call).isStream() && (hasAge || call.isGiven("keep"))) {
      throw new CommandException("--keep and --keep-days need a folder or S3 as the target");
    }
    return new KeepRule(
        BackupGroup.number(call, "keep", 1, hasAge ? 1 : Integer.MAX_VALUE),
        Duration.ofDays(BackupGroup.number(call, "keep-days", 1, 0)),
        keys -> passphrase != null && !LocalKeys.opens(keys, passphrase));
  }

  private static InputStream request(Call call, BackupWriter writer, boolean withKeys)
      throws IOException {
    JsonWriter body = new JsonWriter().beginObject().name("keys").bool(withKeys);
    body.name("known").beginArray();
    writer.knownFiles().forEach(body::string);
    return new BufferedInputStream(
        NodeDownload.open(call, "/backup/create", body.endArray().endObject().toBytes()));
  }

  private static void explainOtherStores(
      List<Backup> earlier, BackupManifest manifest, PrintStream err) {
    List<Integer> others =
        earlier.stream()
            .filter(backup -> !backup.manifest().isOfSameStore(manifest))
            .map(Backup::number)
            .toList();
    if (!manifest.abandoned().isEmpty()) {
      err.println(
          "Warning: the backups "
              + manifest.abandoned()
              + " have changes that the node has lost by going back, so --keep and --keep-days never delete them. Restore one with --backup, or delete its file in the target's folder backups");
    }
    if (!others.isEmpty()) {
      err.println(
          "Warning: the backups "
              + others
              + " are not known to be of this store, so --keep and --keep-days never delete them."
              + " Restore one with --backup, or delete its file in the target's folder backups");
    }
  }

  private static void explainKeys(BackupManifest manifest, PrintStream err) {
    if (!manifest.isEncrypted()) {
      err.println("Warning: the node's store is not encrypted, and neither is the backup");
    }
    Set<String> names = manifest.keys().fingerprints().keySet();
    if (manifest.keys().areIncluded()) {
      err.println("A restore needs the passphrase. Keep it apart from the backup.");
    } else if (!names.isEmpty()) {
      err.println(
          "A restore needs these keys, which are not in the backup: "
              + String.join(", ", names)
              + ". Keep a copy of the keyring and its secret, or use --include-keys.");
    }
  }
}
