package io.defradb.distribution;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Unpacks the jars of the program for a release package: all classes and resources into one folder,
 * and the native libraries that the node uses on one platform into another. Native libraries of
 * other platforms, most of the jars' size, are left out.
 */
final class Libraries {
  private static final Pattern NATIVE =
      Pattern.compile(".*\\.(a|dll|dylib|jnilib|so)", Pattern.CASE_INSENSITIVE);

  /** Files that describe one jar, and would be wrong for all of them together. */
  private static final Pattern OF_ONE_JAR =
      Pattern.compile("module-info\\.class|META-INF/(MANIFEST\\.MF|INDEX\\.LIST|services/.*)");

  private final Path classes;
  private final Path natives;
  private final Platform platform;
  private final Set<String> missing;

  private Libraries(Path classes, Path natives, Platform platform) {
    this.classes = classes;
    this.natives = natives;
    this.platform = platform;
    this.missing = new HashSet<>(platform.libraries());
  }

  /**
   * Unpacks all jars of a folder. A jar with classes for several versions of Java gives those for
   * the running one.
   */
  static void unpack(Path from, Path classes, Path natives, Platform platform) throws IOException {
    var libraries = new Libraries(classes, Files.createDirectories(natives), platform);
    try (Stream<Path> jars = Files.list(from)) {
      for (Path jar : jars.filter(it -> it.toString().endsWith(".jar")).sorted().toList()) {
        libraries.unpack(jar);
      }
    }
    if (!libraries.missing.isEmpty()) {
      throw new IOException("no jar in " + from + " contains " + libraries.missing);
    }
  }

  private void unpack(Path jar) throws IOException {
    try (var source = new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
      for (JarEntry entry : source.versionedStream().toList()) {
        String name = entry.getName();
        try (InputStream content = source.getInputStream(entry)) {
          if (missing.remove(name)) {
            Files.copy(content, natives.resolve(platform.fileName(name)));
          } else if (!entry.isDirectory()
              && !NATIVE.matcher(name).matches()
              && !OF_ONE_JAR.matcher(name).matches()) {
            add(name, content.readAllBytes());
          }
        }
      }
    }
  }

  /** Adds a file. Licences and notices that several jars have under one name are joined. */
  private void add(String name, byte[] content) throws IOException {
    Path file = classes.resolve(name).normalize();
    if (!file.startsWith(classes)) {
      throw new IOException("a jar has a file outside of itself: " + name);
    }
    Files.createDirectories(file.getParent());
    if (Files.notExists(file)) {
      Files.write(file, content);
    } else if (!Arrays.equals(Files.readAllBytes(file), content)) {
      if (!name.startsWith("META-INF/")) {
        throw new IOException("two jars have different files " + name);
      }
      Files.writeString(file, "\n", StandardOpenOption.APPEND);
      Files.write(file, content, StandardOpenOption.APPEND);
    }
  }
}
