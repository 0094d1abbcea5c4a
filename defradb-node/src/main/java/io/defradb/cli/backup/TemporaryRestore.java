package io.defradb.cli.backup;

import io.defradb.backup.BackupManifest;
import io.defradb.backup.BackupRepository;
import io.defradb.backup.BackupRepository.Backup;
import io.defradb.backup.BackupTarget;
import io.defradb.cli.command.Call;
import io.defradb.cli.config.Settings;
import io.defradb.cli.start.StartCommand;
import io.defradb.error.FileReason;
import io.defradb.file.FileTrees;
import io.defradb.multiformats.Bytes;
import io.defradb.node.RestoredStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Restores a backup into a temporary folder, so that a command can read it. */
public final class TemporaryRestore {
  private TemporaryRestore() {}

  /** Uses a restored backup. */
  @FunctionalInterface
  public interface Reader {
    /**
     * Reads the store, which is deleted afterwards.
     *
     * @param keyWarnings describe the keys that a real restore may lack
     */
    void read(Backup backup, RestoredStore store, List<String> keyWarnings) throws IOException;
  }

  /**
   * Runs a reader on a backup, with the keys that the command's settings provide.
   *
   * @param target a folder, an archive, an S3 address, or {@code -}
   * @param number 0 = the newest backup
   * @param parent gets the temporary folder, which is also deleted when the process is terminated
   */
  public static void read(Call call, String target, int number, Path parent, Reader reader)
      throws IOException {
    Path folder = Files.createTempDirectory(parent, "defradb-");
    var cleaner = new Thread(() -> delete(folder, call));
    Runtime.getRuntime().addShutdownHook(cleaner);
    try (BackupTarget opened =
        new NamedTarget(call, target).forReading(folder.resolve("archive"))) {
      var repository = new BackupRepository(opened);
      repository.checkHidden();
      Backup backup = repository.get(number);
      BackupManifest manifest = backup.manifest();
      var keys = new LocalKeys(Settings.of(call), repository, manifest);
      Bytes key = keys.encryption();
      Path files = folder.resolve("store");
      repository.extract(manifest, files, new Transfer(call, "restored", 0));
      try (var store = new RestoredStore(files, manifest, key, StartCommand.natives())) {
        reader.read(backup, store, keys.warnings());
      }
    } finally {
      delete(folder, call);
      Runtime.getRuntime().removeShutdownHook(cleaner);
    }
  }

  private static void delete(Path folder, Call call) {
    try {
      FileTrees.delete(folder);
    } catch (IOException e) {
      call.console().err().println("Warning: cannot delete " + folder + ": " + FileReason.of(e));
    }
  }
}
