package io.defradb.file;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Unpacks native libraries from jars without leaving files behind. The files of a process that was
 * killed while it unpacked are deleted by a later one.
 */
public final class LibraryFiles {
  private static final String TEMPORARY = "defradb-library";
  private static final String UNPACK = "unpack";
  private static final String PART = ".part";

  private LibraryFiles() {}

  /** Copies a library to a file that later processes reuse, unless the file exists. */
  public static void unpack(URL resource, Path library) throws IOException {
    Path folder = parent(library);
    AbandonedFiles.deleteOld(folder, UNPACK, PART);
    if (Files.exists(library)) {
      return;
    }
    Files.createDirectories(folder);
    Path part = Files.createTempFile(folder, UNPACK, PART);
    try (InputStream in = resource.openStream()) {
      Files.copy(in, part, StandardCopyOption.REPLACE_EXISTING);
      FileSync.sync(part); // loading a library that a power failure has truncated crashes the JVM
      Files.move(part, library, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(part);
    }
  }

  /**
   * Copies a library into a private temporary folder, loads it, and deletes the folder. Windows
   * cannot delete a loaded library, so a later process does it there.
   *
   * @param load receives the file, which has the given name
   */
  public static void loadTemporarily(URL resource, String name, Consumer<Path> load)
      throws IOException {
    Path folder = Files.createTempDirectory(TEMPORARY).toAbsolutePath();
    Path library = folder.resolve(name);
    AbandonedFiles.deleteOld(parent(folder), TEMPORARY, "");
    try {
      try (InputStream in = resource.openStream()) {
        Files.copy(in, library);
      }
      load.accept(library);
    } finally {
      if (!Files.exists(library) || library.toFile().delete()) {
        Files.deleteIfExists(folder);
      }
    }
  }

  private static Path parent(Path file) {
    return Objects.requireNonNull(file.toAbsolutePath().getParent());
  }
}
