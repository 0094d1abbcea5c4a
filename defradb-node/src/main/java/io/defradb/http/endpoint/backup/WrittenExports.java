package io.defradb.http.endpoint.backup;

import io.defradb.file.PrivateFiles;
import io.defradb.logging.Loggers;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Remembers the exports that the node has written, so that the status of an erasure can name them.
 * The list is a file in the root directory, with one URI per line. Thread-safe.
 */
public final class WrittenExports {
  private static final Logger LOG = Loggers.get("http");
  private static final int FILES_MAX = 10_000;

  private final @Nullable Path list;

  /** Creates the list of a root directory; {@code null} = nothing is remembered. */
  public WrittenExports(@Nullable Path root) {
    this.list = root == null ? null : root.resolve("written-exports");
  }

  /** Adds an export, and forgets the deleted exports. It works on a full disk, with a warning. */
  public synchronized void add(Path export) {
    if (list == null) {
      return;
    }
    try {
      Path file = export.toRealPath();
      List<Path> files = new ArrayList<>(read(list));
      files.removeIf(it -> it.equals(file) || Files.notExists(it));
      files.add(file);
      PrivateFiles.write(
          list,
          files.stream()
              .skip(Math.max(0, files.size() - FILES_MAX))
              .map(it -> it.toUri() + "\n")
              .collect(Collectors.joining()));
    } catch (IOException e) {
      LOG.warn("Cannot record the export, so the status of an erasure will not name it", e);
    }
  }

  /** Returns the exports, some of which may have been deleted. */
  public synchronized List<Path> all() throws IOException {
    return list == null ? List.of() : read(list);
  }

  private static List<Path> read(Path list) throws IOException {
    try {
      return Files.readAllLines(list).stream().map(line -> Path.of(URI.create(line))).toList();
    } catch (NoSuchFileException none) {
      return List.of();
    } catch (IllegalArgumentException damaged) {
      throw new IOException(list + " is damaged", damaged);
    }
  }
}
