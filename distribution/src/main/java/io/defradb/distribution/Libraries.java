package io.defradb.distribution;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies the dependency jars into a release package, stripped of the native libraries that make up
 * most of their size. The libraries that the node uses on this platform are unpacked into the
 * folder {@code native}, so that no start has to.
 */
final class Libraries {
  private static final Pattern NATIVE =
      Pattern.compile(".*\\.(a|dll|dylib|jnilib|so)", Pattern.CASE_INSENSITIVE);

  private Libraries() {}

  static void copy(Path from, Path to, Platform platform) throws IOException {
    Files.createDirectories(to.resolve("native"));
    Set<String> missing = new HashSet<>(platform.libraries());
    try (Stream<Path> jars = Files.list(from)) {
      for (Path jar : jars.filter(it -> it.toString().endsWith(".jar")).sorted().toList()) {
        copyJar(jar, to, platform, missing);
      }
    }
    if (!missing.isEmpty()) {
      throw new IOException("no jar in " + from + " contains " + missing);
    }
  }

  /**
   * Copies a jar.
   *
   * @param missing entries that are still to be unpacked; those of this jar are removed
   */
  private static void copyJar(Path jar, Path to, Platform platform, Set<String> missing)
      throws IOException {
    Path copy = to.resolve(jar.getFileName());
    try (var source = new ZipFile(jar.toFile())) {
      List<? extends ZipEntry> entries = source.stream().toList();
      if (entries.stream().noneMatch(Libraries::isNative)) {
        Files.copy(jar, copy);
        return;
      }
      try (var target = new ZipOutputStream(Files.newOutputStream(copy))) {
        for (ZipEntry entry : entries) {
          try (InputStream content = source.getInputStream(entry)) {
            if (!isNative(entry)) {
              var same = new ZipEntry(entry.getName());
              same.setTimeLocal(entry.getTimeLocal());
              target.putNextEntry(same);
              content.transferTo(target);
              target.closeEntry();
            } else if (missing.remove(entry.getName())) {
              Files.copy(content, to.resolve("native").resolve(platform.fileName(entry.getName())));
            }
          }
        }
      }
    }
  }

  private static boolean isNative(ZipEntry entry) {
    return NATIVE.matcher(entry.getName()).matches();
  }
}
