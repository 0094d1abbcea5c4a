package io.defradb.system.packages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a JDK that can make packages: in {@code JAVA_HOME}, or where Linux distributions put it.
 */
final class NewerJdk {
  private static final int VERSION_MIN = 25;
  private static final Path INSTALLED = Path.of("/usr/lib/jvm");
  private static final Pattern VERSION = Pattern.compile("JAVA_VERSION=\"(\\d+)");

  private NewerJdk() {}

  static Optional<Path> find() throws IOException {
    List<Path> folders = new ArrayList<>();
    Optional.ofNullable(System.getenv("JAVA_HOME")).map(Path::of).ifPresent(folders::add);
    if (Files.isDirectory(INSTALLED)) {
      try (Stream<Path> found = Files.list(INSTALLED)) {
        found.sorted().forEach(folders::add);
      }
    }
    for (Path folder : folders) {
      if (Files.exists(folder.resolve("bin/jlink")) && version(folder) >= VERSION_MIN) {
        return Optional.of(folder);
      }
    }
    return Optional.empty();
  }

  private static int version(Path jdk) throws IOException {
    Path release = jdk.resolve("release");
    if (Files.notExists(release)) {
      return 0;
    }
    Matcher version = VERSION.matcher(Files.readString(release));
    return version.find() ? Integer.parseInt(version.group(1)) : 0;
  }
}
