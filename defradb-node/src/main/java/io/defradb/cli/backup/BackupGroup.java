package io.defradb.cli.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.backup.BackupTarget;
import io.defradb.backup.StoredChunks;
import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.FileReason;
import io.defradb.json.JsonIndent;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Assembles the CLI command group {@code defradb backup}. */
public final class BackupGroup {
  static final Arguments TARGET = Arguments.exactly(1, "<folder | s3://bucket/prefix | ->");
  static final Flag NUMBER = Flag.number("backup", "Number of the backup (default: the newest)");

  private BackupGroup() {}

  public static Group group() {
    return new Group("backup", "Back up a running node, and restore it", BackupGroup::entries);
  }

  private static List<Entry> entries() {
    return List.of(
        CreateCommand.command(),
        Command.named("list", "List the backups of a target", explaining(BackupGroup::list))
            .taking(Arguments.exactly(1, "<folder | s3://bucket/prefix>")),
        RestoreCommand.command(),
        VerifyCommand.command());
  }

  private static void list(Call call) throws IOException {
    JsonWriter json = new JsonWriter().beginArray();
    List<DefraException> damages = new ArrayList<>();
    try (BackupTarget target = NamedTarget.of(call).forListing()) {
      var repository = new BackupRepository(target);
      repository.checkHidden();
      List<Backup> backups = repository.all(damages::add);
      var stored = new StoredChunks(repository, bytes -> {});
      for (Backup backup : backups) {
        describe(json, backup).endObject();
        if (!stored.isComplete(backup.manifest())) {
          call.warn(
              "backup "
                  + backup.number()
                  + " has missing, truncated or archived files, and cannot be restored");
        }
      }
    }
    print(call, json.endArray());
    if (!damages.isEmpty()) {
      throw damages.getFirst();
    }
  }

  /** Writes a backup as an object that is still open. */
  static JsonWriter describe(JsonWriter json, Backup backup) {
    BackupManifest manifest = backup.manifest();
    json.beginObject().name("backup").number(backup.number());
    json.name("time").string(manifest.time().toString());
    json.name("storeId").string(manifest.store());
    json.name("feedId").string(manifest.feedId()).name("seq").number(manifest.seq());
    json.name("bytes").number(manifest.bytes()).name("encrypted").bool(manifest.isEncrypted());
    json.name("keysIncluded").bool(manifest.keys().areIncluded()).name("keys").beginObject();
    manifest.keys().fingerprints().forEach((name, print) -> json.name(name).string(print));
    return json.endObject();
  }

  /** Adds the number of documents of each collection to an open object. */
  static JsonWriter documents(JsonWriter json, Map<String, Long> counts) {
    json.name("documents").beginObject();
    counts.forEach((name, count) -> json.name(name).number((long) count));
    return json.endObject();
  }

  static void print(Call call, JsonWriter json) throws IOException {
    JsonIndent.write(json.toBytes(), call.console().out());
  }

  /** Returns the value of a numeric flag, which must be between {@code min} and a billion. */
  static int number(Call call, String flag, int min, int otherwise) {
    long number = call.text(flag).map(Long::parseLong).orElse((long) otherwise);
    if (call.isGiven(flag) && (number < min || number > 1_000_000_000)) {
      throw new CommandException("--" + flag + " must be between " + min + " and 1000000000");
    }
    return (int) number;
  }

  /** Adds the reason to the message of a failed file operation, which often has only the path. */
  public static Command.Action explaining(Command.Action action) {
    return call -> {
      try {
        action.run(call);
      } catch (FileSystemException e) {
        throw new CommandException(e.getFile() + ": " + FileReason.of(e), e);
      }
    };
  }
}
