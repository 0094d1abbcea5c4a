package io.defradb.http.endpoint.backup;

import io.defradb.db.backup.BackupFile;
import io.defradb.db.backup.ExistingBackup;
import io.defradb.db.backup.UnfinishedExports;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restricts the file paths that HTTP clients may name for a backup export or import, so that they
 * cannot overwrite other files or leave the configured backup folder.
 *
 * @param own folders of the node, in which no export is written
 * @param only the only folder for backups; {@code null} = any but the node's own
 * @param unfinished keeps track of the temporary files of exports
 * @param written remembers the finished exports
 * @param transfers has the files that pass through clients
 */
public record BackupPaths(
    List<Path> own,
    @Nullable Path only,
    UnfinishedExports unfinished,
    WrittenExports written,
    Transfers transfers) {
  public BackupPaths {
    own = List.copyOf(own);
  }

  /**
   * Returns a file to read.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  Path source(String filepath) {
    Path file = resolve(filepath);
    if (only != null && !isIn(file, only)) {
      throw refused(
          Files.isDirectory(only)
              ? "backups must be in the folder of --backup-dir"
              : "backups must be in the folder of --backup-dir, which does not exist",
          filepath);
    }
    return file;
  }

  /**
   * Returns a file to write, which is missing or a backup.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  Path target(String filepath) {
    Path file = source(filepath);
    if (only == null && own.stream().anyMatch(folder -> isIn(file, folder))) {
      throw refused("a backup cannot be written into the node's own folder", filepath);
    }
    try {
      boolean exists = Files.exists(file, LinkOption.NOFOLLOW_LINKS);
      if (exists && !Files.isDirectory(file) && !ExistingBackup.isBackup(file)) {
        throw refused("the file exists and is not a backup", filepath);
      }
    } catch (IOException failure) {
      throw BackupFile.failed("failed to create file", "open", file, failure);
    }
    return file;
  }

  private Path resolve(String filepath) {
    return only == null || filepath.isEmpty() ? Path.of(filepath) : only.resolve(filepath);
  }

  /**
   * Returns whether a file is in a folder, after resolving links and {@code ..}. A missing folder
   * contains nothing.
   */
  private static boolean isIn(Path file, Path folder) {
    try {
      Path parent = file.toAbsolutePath().getParent();
      return parent != null && parent.toRealPath().startsWith(folder.toRealPath());
    } catch (IOException missing) {
      return false;
    }
  }

  private static DefraException refused(String text, String filepath) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text, "Filepath", filepath);
  }
}
