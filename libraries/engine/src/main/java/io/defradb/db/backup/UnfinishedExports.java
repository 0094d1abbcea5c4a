package io.defradb.db.backup;

import io.defradb.logging.Loggers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Removes the temporary files of exports that were killed. Such a file can be in any folder, so a
 * note in the database's own folder names it while the export runs. A running export locks its
 * file. All failures are ignored, because exports must work while the database's disk is full.
 *
 * @param folder holds the notes; {@code null} = there are none
 */
public record UnfinishedExports(@Nullable Path folder) {
  private static final Logger LOG = Loggers.get("db");
  private static final String NOTE = "unfinished-export-";
  private static final String PART_SUFFIX = "\\.\\d+\\.temp";
  private static final Pattern NOTES = Pattern.compile(NOTE + "\\d+");
  private static final Pattern PARTS = Pattern.compile(".*" + PART_SUFFIX, Pattern.DOTALL);

  /** Notes an export, and returns its temporary file. */
  Path begin(Path target, long id) {
    deleteEarlierParts(target.toAbsolutePath());
    Path part = Path.of(target + "." + id + ".temp");
    if (folder != null) {
      try {
        Files.writeString(folder.resolve(NOTE + id), part.toAbsolutePath().toString());
      } catch (IOException e) {
        // After a kill, the next export to the same target deletes the file.
      }
    }
    return part;
  }

  /** Deletes the temporary file of an export, if it still exists, and the note. */
  void end(Path part, long id) {
    try {
      if (Files.exists(part, LinkOption.NOFOLLOW_LINKS)) {
        Files.delete(part);
      }
      if (folder != null) {
        Files.deleteIfExists(folder.resolve(NOTE + id));
      }
    } catch (IOException e) {
      LOG.warn("Cannot remove the incomplete file of a failed export", e);
    }
  }

  /** Deletes the files of the exports that earlier processes did not finish. */
  public void deleteAbandoned() {
    for (Path note : list(folder, NOTES)) {
      try {
        String part = Files.readString(note);
        if (!PARTS.matcher(part).matches() || deleteUnlessLocked(Path.of(part))) {
          Files.delete(note);
        }
      } catch (IOException | InvalidPathException e) {
        LOG.warn("Cannot remove the incomplete file of a killed export", e);
      }
    }
  }

  private static void deleteEarlierParts(Path target) {
    var names = Pattern.compile(Pattern.quote(String.valueOf(target.getFileName())) + PART_SUFFIX);
    for (Path part : list(target.getParent(), names)) {
      try {
        if (Files.size(part) > 0) { // an export that has just begun has no lock yet
          deleteUnlessLocked(part);
        }
      } catch (IOException e) {
        // The file only takes space.
      }
    }
  }

  /** Returns false if an export is still writing the file. */
  private static boolean deleteUnlessLocked(Path part) throws IOException {
    if (!Files.isRegularFile(part, LinkOption.NOFOLLOW_LINKS)) {
      return true;
    }
    try (var file = FileChannel.open(part, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      if (file.tryLock() == null) {
        return false;
      }
      Files.delete(part);
      return true;
    } catch (NoSuchFileException ended) {
      return true;
    } catch (OverlappingFileLockException inThisProcess) {
      return false;
    }
  }

  private static List<Path> list(@Nullable Path folder, Pattern names) {
    var files = new ArrayList<Path>();
    if (folder != null) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
        for (Path entry : entries) {
          if (names.matcher(entry.getFileName().toString()).matches()) {
            files.add(entry);
          }
        }
      } catch (IOException | DirectoryIteratorException e) {
        // A folder that cannot be listed has nothing to delete.
      }
    }
    return files;
  }
}
