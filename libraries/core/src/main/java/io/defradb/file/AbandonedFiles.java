package io.defradb.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Deletes short-lived files, such as an unpacked library, that a killed process has left. */
public final class AbandonedFiles {
  /** A younger file may belong to a process that is still running. */
  private static final Duration AGE_MIN = Duration.ofMinutes(1);

  private AbandonedFiles() {}

  /**
   * Deletes the old files and folders in {@code folder} whose names have a prefix and a suffix.
   * Entries that cannot be deleted are ignored.
   */
  public static void deleteOld(Path folder, String prefix, String suffix) {
    // The system's clock sets the times of files, so no other clock can be compared with them.
    Instant limit = Instant.ofEpochMilli(System.currentTimeMillis()).minus(AGE_MIN);
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (name.startsWith(prefix) && name.endsWith(suffix)) {
          deleteIfOlder(entry, limit);
        }
      }
    } catch (IOException | DirectoryIteratorException unreadable) {
      // The files only take space.
    }
  }

  private static void deleteIfOlder(Path entry, Instant limit) {
    try {
      if (Files.getLastModifiedTime(entry, NOFOLLOW_LINKS).toInstant().isAfter(limit)) {
        return;
      }
      if (isOwnFolder(entry)) {
        deleteOld(entry, "", "");
      }
      Files.delete(entry);
    } catch (IOException undeletable) {
      // The file only takes space.
    }
  }

  /** Returns false for a folder of another user, who could replace it with a link meanwhile. */
  private static boolean isOwnFolder(Path entry) throws IOException {
    var users = entry.getFileSystem().getUserPrincipalLookupService();
    return Files.isDirectory(entry, NOFOLLOW_LINKS)
        && Files.getOwner(entry, NOFOLLOW_LINKS)
            .equals(users.lookupPrincipalByName(System.getProperty("user.name", "")));
  }
}
