package io.defradb.db.log;

import io.defradb.file.LibraryFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import net.jpountz.lz4.LZ4Factory;

/**
 * Selects the implementation of LZ4. The native library decompresses a frame three times as fast as
 * the Java code, and both read each other's output. It is used only from {@code java.library.path},
 * because LZ4's own temporary copy would remain after a kill. If the system property {@value
 * #DIRECTORY} names a folder of that path, the library is unpacked there.
 */
final class Lz4Library {
  private static final String DIRECTORY = "defradb.native.directory";
  private static final String FILE = System.mapLibraryName("lz4-java");

  static final LZ4Factory FACTORY = select();

  private Lz4Library() {}

  private static LZ4Factory select() {
    try {
      for (String folder :
          System.getProperty("java.library.path", "").split(File.pathSeparator, -1)) {
        if (!folder.isEmpty() && folder.equals(System.getProperty(DIRECTORY))) {
          unpack(Path.of(folder, FILE));
        }
        if (!folder.isEmpty() && new File(folder, FILE).isFile()) {
          return LZ4Factory.nativeInstance();
        }
      }
      return LZ4Factory.safeInstance();
    } catch (IOException | UncheckedIOException | LinkageError | AssertionError unusable) {
      return LZ4Factory.safeInstance();
    }
  }

  /** Replaces the file of another version, which has another size. */
  private static void unpack(Path library) throws IOException {
    String system =
        FILE.endsWith(".dylib")
            ? "darwin"
            : System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
    String folder = "/net/jpountz/util/" + system + "/" + System.getProperty("os.arch");
    URL resource = LZ4Factory.class.getResource(folder + "/" + FILE);
    if (resource != null) {
      if (library.toFile().length() != resource.openConnection().getContentLengthLong()) {
        Files.deleteIfExists(library);
      }
      LibraryFiles.unpack(resource, library);
    }
  }
}
