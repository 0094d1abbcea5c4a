package io.defradb.system.library;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A local Maven repository of its own, so that the user's does not change. It begins with the
 * libraries of other projects that the user's has.
 */
final class LocalRepository {
  private static final int MINUTES_MAX = 15;

  private final Path folder;

  private LocalRepository(Path folder) {
    this.folder = folder;
  }

  static LocalRepository create(Path folder) throws IOException {
    Path users =
        Path.of(
            System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
    copy(users, folder, users.resolve("io/defradb"));
    return new LocalRepository(folder);
  }

  /** Copies a folder without {@code left}. Large files, which nobody changes, are shared. */
  static void copy(Path from, Path to, Path left) throws IOException {
    Files.walkFileTree(
        from,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path found, BasicFileAttributes unused)
              throws IOException {
            if (found.equals(left)) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            Files.createDirectories(to.resolve(from.relativize(found)));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path found, BasicFileAttributes unused)
              throws IOException {
            Path copy = to.resolve(from.relativize(found));
            if (!found.toString().endsWith(".jar") || !isShared(found, copy)) {
              Files.copy(found, copy);
            }
            return FileVisitResult.CONTINUE;
          }
        });
  }

  private static boolean isShared(Path file, Path link) {
    try {
      Files.createLink(link, file);
      return true;
    } catch (IOException | UnsupportedOperationException otherFileSystem) {
      return false;
    }
  }

  Path folderOf(String artifact) throws IOException {
    try (var versions = Files.list(folder.resolve("io/defradb").resolve(artifact))) {
      return versions.filter(Files::isDirectory).findFirst().orElseThrow();
    }
  }

  /** Runs Maven with this repository. */
  void maven(Path project, String... arguments) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of("mvn", "-B", "-q", "-ntp"));
    command.add("-Dmaven.repo.local=" + folder);
    command.addAll(List.of(arguments));
    run(project, command);
  }

  /** Runs a command that must succeed, and returns its output. */
  static String run(Path directory, List<String> command) throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "output", ".txt");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).as("%s ends", command).isTrue();
    } finally {
      process.destroyForcibly();
    }
    String text = Files.readString(output);
    assertThat(process.exitValue()).as("%s: %s", command, text).isZero();
    return text;
  }
}
