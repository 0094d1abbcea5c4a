package io.defradb.storage.rocksdb;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.file.LibraryFiles;
import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library, once per process. Without a directory, it is taken from {@code
 * java.library.path} or copied to a temporary file, 17 MB at every start. With a directory, it is
 * copied there only once, into a folder named after its checksum, so that several versions can
 * coexist.
 */
final class NativeLibrary {
  private static final String NAME = Environment.getJniLibraryFileName("rocksdb");

  /** {@code RocksDB.loadLibrary(paths)} adds "jni" to a name that already ends in it. */
  private static final String UNPACKED_NAME = Environment.getJniLibraryFileName("rocksdbjni");

  private NativeLibrary() {}

  /** Throws STORAGE_FAILED if the library cannot be unpacked. */
  static void load(@Nullable Path directory) {
    URL resource = resource();
    if (resource == null || isInstalled()) {
      RocksDB.loadLibrary();
      return;
    }
    if (directory == null || !loadFrom(directory)) {
      loadTemporarily(resource);
    }
  }

  private static boolean isInstalled() {
    return System.getenv("ROCKSDB_SHAREDLIB_DIR") != null
        || Stream.of(System.getProperty("java.library.path", "").split(File.pathSeparator, -1))
            .anyMatch(folder -> !folder.isEmpty() && new File(folder, NAME).isFile());
  }

  private static boolean loadFrom(Path directory) {
    try {
      RocksDB.loadLibrary(List.of(unpack(directory).toString()));
      return true;
    } catch (IOException | UnsatisfiedLinkError e) {
      return false; // an unusable directory only costs time
    }
  }

  /** Unpacks the library itself, because RocksDB's own copy would remain after a kill. */
  private static synchronized void loadTemporarily(URL resource) {
    if (RocksDB.rocksdbVersion() != null) {
      return; // already loaded
    }
    try {
      LibraryFiles.loadTemporarily(
          resource,
          UNPACKED_NAME,
          file -> RocksDB.loadLibrary(List.of(String.valueOf(file.getParent()))));
    } catch (IOException e) {
      throw new DefraException(
          ErrorCode.STORAGE_FAILED,
          "cannot unpack the storage library: " + FileReason.of(e),
          "Directory",
          System.getProperty("java.io.tmpdir", ""));
    }
  }

  /** Copies the library if necessary, and returns its folder. */
  static Path unpack(Path directory) throws IOException {
    URL resource = Objects.requireNonNull(resource());
    Path folder = directory.resolve(fingerprint(resource)).toAbsolutePath();
    LibraryFiles.unpack(resource, folder.resolve(UNPACKED_NAME));
    return folder;
  }

  private static @Nullable URL resource() {
    return RocksDB.class.getResource("/" + NAME);
  }

  private static String fingerprint(URL resource) throws IOException {
    URLConnection connection = resource.openConnection();
    return connection instanceof JarURLConnection jar
        ? "rocksdb-" + Long.toHexString(jar.getJarEntry().getCrc())
        : "rocksdb-" + connection.getContentLengthLong();
  }
}
