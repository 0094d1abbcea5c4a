package io.defradb.crypto;

import io.defradb.file.LibraryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Loads the native signature library libsecp256k1 from its jar or from {@code java.library.path}.
 * The path is used if the jar has no library for this platform, as in packages with a Java runtime.
 * The system property {@value #DIRECTORY} names a folder where the library is unpacked once and
 * then reused. Without the property, or if the folder is not writable, the library is unpacked to a
 * temporary file and deleted after loading.
 */
final class NativeLibrary {
  static final String DIRECTORY = "defradb.native.directory";

  private NativeLibrary() {}

  /** Returns false if there is no usable library for this platform. */
  static boolean load() {
    // On the module path, only the class loader finds the resources of another jar.
    URL resource = NativeLibrary.class.getClassLoader().getResource(resourceName());
    if (resource == null) {
      return loadInstalled();
    }
    try {
      String directory = System.getProperty(DIRECTORY, "");
      if (!directory.isEmpty() && loadFrom(Path.of(directory), resource)) {
        return true;
      }
      LibraryFiles.loadTemporarily(resource, "secp256k1.so", file -> System.load(file.toString()));
      return true;
    } catch (IOException | UnsatisfiedLinkError e) {
      return false; // the Java fallback is slower but works
    }
  }

  private static boolean loadInstalled() {
    try {
      System.loadLibrary("secp256k1-jni");
      return true;
    } catch (UnsatisfiedLinkError e) {
      return false;
    }
  }

  private static boolean loadFrom(Path directory, URL resource) {
    try {
      Path library = directory.resolve("secp256k1-" + bytes(resource) + ".so").toAbsolutePath();
      LibraryFiles.unpack(resource, library);
      System.load(library.toString());
      return true;
    } catch (IOException | UncheckedIOException | UnsatisfiedLinkError e) {
      return false;
    }
  }

  /** Returns the size of the library, which identifies its version. */
  private static long bytes(URL resource) throws IOException {
    URLConnection connection = resource.openConnection();
    return connection.getContentLengthLong();
  }

  private static String resourceName() {
    String system = System.getProperty("os.name", "").toLowerCase(Locale.ROOT);
    String machine = System.getProperty("os.arch", "").toLowerCase(Locale.ROOT);
    String architecture =
        switch (machine) {
          case "amd64", "x86_64" -> "x86_64";
          case "aarch64", "arm64" -> "aarch64";
          default -> machine;
        };
    return "fr/acinq/secp256k1/jni/native/"
        + (system.contains("linux") ? "linux" : system)
        + "-"
        + architecture
        + "/libsecp256k1-jni.so";
  }
}
