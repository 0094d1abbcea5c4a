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
import io.defradb.cli.config.StoreMarker;
import io.defradb.cli.start.StartCommand;
import io.defradb.db.restore.RestorePoint;
import io.defradb.db.restore.Rollback;
import io.defradb.db.restore.UnreachablePointException;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.node.RestoredStore;
import io.defradb.storage.rocksdb.StagedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The CLI command {@code defradb backup restore}, which makes the store, the keyring and the
 * configuration of a node from a backup.
 */
final class RestoreCommand {
  private static final Set<ErrorCode> REJECTIONS =
      Set.of(ErrorCode.INVALID_ARGUMENT, ErrorCode.DECRYPTION_FAILED, ErrorCode.NEWER_STORE);

  private final Call call;
  private final Settings settings;
  private final @Nullable RestorePoint point;
  private final RestoreReport report = new RestoreReport();
  private boolean hasChangedRoot;

  private RestoreCommand(Call call) {
    this.call = call;
    this.settings = Settings.of(call);
    this.point = call.text("as-of").map(BackupChoice::parse).orElse(null);
    if (point == null && call.isOn("inexact")) {
      throw new CommandException("--inexact needs --as-of");
    }
  }

  static Command command() {
    return Command.named(
            "restore",
            "Make a node in the root directory from a backup",
            BackupGroup.explaining(call -> new RestoreCommand(call).run()))
        .taking(BackupGroup.TARGET)
        .with(
            Flag.text("as-of", "Undo the changes after a sequence number or a time (RFC 3339)"),
            BackupGroup.NUMBER,
            Flag.on("inexact", "With --as-of, keep the later changes that cannot be undone"),
            Flag.on(
                LaterBackups.ALLOW_UNPROTECTED,
                "Restore collections that lack a policy which they have in the newest backup"),
            Flag.on("no-verify", "Do not check the documents of the restored store"),
            Flag.text(
                "temp-dir",
                "Folder with space for the newest backup, if an older backup is restored"),
            Flag.on("new-identity", "Make a node with another peer key and identity"));
  }

  private void run() throws IOException {
    LogSettingsReader.apply(settings);
    int number = BackupGroup.number(call, "backup", 1, 0);
    try (StagedStore staged =
        StagedStore.begin(settings.root().resolve(settings.text(Setting.DATA_PATH)))) {
      var marker = new StoreMarker(settings.root());
      boolean wasExpected = marker.exists();
      marker.write();
      try (BackupTarget target = NamedTarget.of(call).forReading(staged.scratch())) {
        var repository = new BackupRepository(target);
        int hidden = repository.checkHidden();
        if (number == 0 && hidden > repository.names().keySet().stream().reduce(0, Math::max)) {
          throw new CommandException(
              "the newest backup, "
                  + hidden
                  + ", is hidden by a delete marker: remove the marker, or choose an older backup with --backup");
        }
        restore(repository, BackupChoice.choose(repository, number, point), staged);
      } catch (DefraException failure) {
        if (!wasExpected && !hasChangedRoot && isRejection(failure)) {
          marker.delete();
        }
        throw failure;
      }
    }
  }

  /** Returns whether the request was wrong, as opposed to a damaged or interrupted transfer. */
  private static boolean isRejection(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof DefraException known
        && REJECTIONS.contains(known.code())
        && (!(cause instanceof DefraException || cause instanceof IOException)
            || isRejection(cause));
  }

  private void restore(BackupRepository repository, Backup backup, StagedStore staged)
      throws IOException {
    BackupManifest manifest = backup.manifest();
    var keys = new LocalKeys(settings, repository, manifest);
    Bytes key = keys.encryption();
    var later = new LaterBackups(call, repository, backup, report);
    if (later.isOfOtherPeer()) {
      report.addWarning(
          "the newest backup has another peer key. The node gets the keys of backup %d, which may have been replaced for a reason"
              .formatted(backup.number()));
    } else if (keys.adoptIdentity(repository, later.newest().keys())) {
      report.addDifference(
          "the node's identity was replaced later, and is not restored. Grant the relationships of that identity again");
    }
    requireKeys(keys);
    var config = new RestoredConfig(settings, manifest.settings(), later.newest().settings());
    later.restrict(config);
    config.requireAsClosed();
    if (point instanceof RestorePoint.Seq
        && !call.isGiven("backup")
        && !later.newest().abandoned().isEmpty()) {
      report.addWarning(
          "the backups "
              + later.newest().abandoned()
              + " have another history, in which that sequence number can be another state. --backup chooses it");
    }
    try {
      repository.extract(manifest, staged.store(), new Transfer(call, "restored", 0));
    } catch (DefraException failure) {
      throw BackupChoice.withAlternatives(failure, repository);
    }
    JsonWriter result = BackupGroup.describe(new JsonWriter(), backup);
    long seq;
    Optional<String> owner;
    try (var store = new RestoredStore(staged.store(), manifest, key, StartCommand.natives())) {
      store.renewFeed();
      if (call.isOn("new-identity")) {
        store.forgetMqttSession();
      }
      seq = point == null ? manifest.seq() : rollBack(store, point, repository, backup);
      Backup known =
          later.restrict(
              store,
              key,
              call.text("temp-dir").map(call.console().folder()::resolve).orElse(staged.scratch()));
      report.addWarning(
          "revocations and erasures after backup %d of %s are unknown. API keys, rights and fleet members that were revoked since then are valid again, and erased documents are back"
              .formatted(known.number(), known.manifest().time()));
      verify(store);
      BackupGroup.documents(result.name("restoredSeq").number(seq), store.documents());
      owner = store.owner().map(RestoredStore.Owner::did);
      Optional<Bytes> newerKey = keys.newerEncryption();
      newerKey.ifPresent(store::changeKey);
      if (later.isKeyRotated() && newerKey.isEmpty()) {
        report.addWarning(
            "the store has an encryption key that was replaced later: rotate it again");
      }
      store.flush();
    }
    hasChangedRoot = true;
    keys.store();
    config
        .write(manifest.isEncrypted(), !manifest.keys().fingerprints().isEmpty())
        .forEach(report::addDifference);
    staged.commit();
    config
        .sharedAuditLog()
        .ifPresent(file ->
            report.addWarning(
                "the node appends to the existing audit log "
                    + file
                    + ". Change api.audit.file if the original node continues to run"));
    addSteps(config.missingFiles(), owner.orElse(null));
    BackupGroup.print(call, report.write(result).endObject());
    call.console().out().flush();
    String time =
        point instanceof RestorePoint.Time at
            ? " (" + at.time() + ")"
            : seq == manifest.seq() ? " (" + manifest.time() + ")" : "";
    report.print(call.console().err(), "seq " + seq + time + " from backup " + backup.number());
  }

  private long rollBack(
      RestoredStore store, RestorePoint wanted, BackupRepository repository, Backup backup)
      throws IOException {
    try {
      Rollback.Result result = store.rollBack(wanted, call.isOn("inexact"));
      result.differences().forEach(report::addDifference);
      if (result.seq() == 0) {
        report.addWarning("that point is before the node's first change, so the node is empty");
      }
      if (result.seq() < backup.manifest().seq()) {
        report.addWarning(
            "peers that have the undone changes send them back, and source connectors need a new snapshot");
      }
      return result.seq();
    } catch (UnreachablePointException failure) {
      throw BackupChoice.explain(failure, repository, backup, wanted);
    }
  }

  private void verify(RestoredStore store) {
    if (call.isOn("no-verify")) {
      report.addStep("Run `defradb verify`, because the store was not checked.");
      return;
    }
    long findings = StoreCheck.run(call, store);
    if (findings > 0) {
      report.addWarning(
          "`defradb verify` fails until you correct the documents that it names ("
              + findings
              + ")");
    }
  }

  private void requireKeys(LocalKeys keys) {
    if (call.isOn("new-identity")) {
      keys.omitIdentity();
      report.addDifference("the node gets a new peer key and identity");
      report.addWarning(
          "the node keeps the original's replicators and subscriptions, so its changes and deletions reach their peers. Start a copy for tests with --no-p2p");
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

  private void addSteps(List<Path> missingFiles, @Nullable String owner) {
    missingFiles.forEach(
        file -> report.addStep("Provide " + file + ", which a backup does not contain."));
    report.addStep(
        "Check the addresses in "
            + settings.configFile()
            + ". Start the node only when the original node has stopped.");
    if (owner != null) {
      report.addStep(
          "The owner is "
              + owner
              + ". If its key is lost, run `defradb client acp node set-owner` with this --rootdir.");
    }
    report.addStep(
        "Repeat the later revocations, which the original's audit log lists, and import the later erasures.");
  }
}
