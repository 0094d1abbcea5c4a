package io.defradb.system.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.system.guide.Newcomer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A Maven project outside the checkout. */
record OutsideProject(Path folder) {
  /** Copies the sources of a folder of the checkout into the project. */
  OutsideProject add(String source) throws IOException {
    Path root = Newcomer.CHECKOUT.resolve(source);
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).map(root::relativize).toList()) {
        if (file.startsWith("src") || file.startsWith("pom.xml")) {
          write(file.toString(), Files.readString(root.resolve(file)));
        }
      }
    }
    return this;
  }

  void write(String file, String content) throws IOException {
    Files.createDirectories(folder.resolve(file).getParent());
    Files.writeString(folder.resolve(file), content);
  }

  /** Replaces the first match of a regular expression in the POM. */
  OutsideProject edit(String pattern, String replacement) throws IOException {
    String pom = Files.readString(folder.resolve("pom.xml"));
    assertThat(pom).containsPattern(pattern);
    write("pom.xml", pom.replaceFirst(pattern, replacement));
    return this;
  }

  /** Uses the version of Spring Boot 3 or 4 that the build pins. */
  OutsideProject withSpringBoot(int major) throws IOException {
    return edit(
        "(starter-parent</artifactId>\\s*)<version>[^<]*",
        "$1<version>" + ReleaseWorkspace.pinned("spring-boot-" + major + ".version"));
  }

  Path jar() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("target"))) {
      return files
          .filter(file -> file.getFileName().toString().matches("(?!original).*\\.jar"))
          .findFirst()
          .orElseThrow();
    }
  }

  /** Returns the class path of the dependencies, with those of the tests. */
  String classPath() throws IOException {
    return Files.readString(folder.resolve("classpath"));
  }

  List<Path> dependencies() throws IOException {
    return Stream.of(classPath().split(File.pathSeparator)).map(Path::of).toList();
  }

  /** Runs Java in the project, and returns the output of its successful run. */
  String run(String... arguments) throws IOException, InterruptedException {
    return Program.java(folder, arguments).awaitExit(0);
  }
}
