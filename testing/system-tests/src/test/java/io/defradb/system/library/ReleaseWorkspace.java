package io.defradb.system.library;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.defradb.system.guide.Newcomer;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A folder with projects that know nothing of this build but the Maven zip of its release. */
record ReleaseWorkspace(Path home) {
  private static final String AGGREGATOR =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>com.example</groupId><artifactId>all</artifactId><version>1</version>
        <packaging>pom</packaging>
        <modules>%s</modules>
      </project>
      """;

  /** Returns the text of the first element with this name in the checkout's POM. */
  static String pinned(String element) throws IOException {
    String pom = Files.readString(Newcomer.CHECKOUT.resolve("pom.xml"));
    return pom.split("</?" + Pattern.quote(element) + ">")[1];
  }

  OutsideProject project(String name) {
    return new OutsideProject(home.resolve("projects").resolve(name));
  }

  /** Builds and tests all projects, in one run of Maven. */
  void build() throws IOException, InterruptedException {
    var modules = new StringBuilder();
    for (Path folder : list(home.resolve("projects"))) {
      // Copies of a project need coordinates of their own.
      new OutsideProject(folder).edit("(?m)^  <groupId>[^<]*", "$0." + folder.getFileName());
      modules.append("<module>").append(home.relativize(folder)).append("</module>");
    }
    Files.writeString(home.resolve("pom.xml"), AGGREGATOR.formatted(modules));
    Path release = unpackRelease();
    // Two runs of Maven must not download the same file at the same time.
    try (var file = new FileOutputStream("target/outside-projects.lock");
        var unused = file.getChannel().lock()) {
      run(
          "mvn",
          "-B",
          "-q",
          "--fail-at-end",
          "-Ddefradb.repo=" + release,
          "-Ddefradb.version=" + pinned("version"),
          "-Dmaven.repo.local=" + linkLocalRepository(),
          "-DargLine=--enable-native-access=ALL-UNNAMED " + Program.QUICK_START,
          "-Dmdep.outputFile=classpath",
          "package",
          "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath");
    }
  }

  private Path unpackRelease() throws IOException, InterruptedException {
    assumeThat(Newcomer.CHECKOUT.resolve("connect-sink/target/bom.json"))
        .as("an SBOM and Javadoc, which only an online build with -Prelease makes")
        .exists();
    Path script = Newcomer.CHECKOUT.resolve("tools/distribution/src/release/libraries");
    String name = "defradb-" + pinned("version") + "-maven";
    run(script.toRealPath().toString(), "release");
    run(System.getProperty("java.home") + "/bin/jar", "xf", "release/" + name + ".zip");
    return home.resolve(name);
  }

  /** Returns a local repository that shares all downloads with the user's, except for DefraDB. */
  private Path linkLocalRepository() throws IOException {
    Path users =
        Path.of(
            System.getProperty(
                "localRepository", System.getProperty("user.home") + "/.m2/repository"));
    Path own = home.resolve("repository");
    link(users, own, "io");
    link(users.resolve("io"), own.resolve("io"), "defradb");
    return own;
  }

  private static void link(Path from, Path to, String omitted) throws IOException {
    Files.createDirectory(to);
    for (Path entry : list(from)) {
      if (!entry.endsWith(omitted)) {
        Files.createSymbolicLink(to.resolve(entry.getFileName()), entry);
      }
    }
  }

  /** Removes the links to the user's repository, about which JUnit's cleanup would warn. */
  void unlink() throws IOException {
    try (Stream<Path> files = Files.walk(home, 3)) {
      for (Path link : files.filter(Files::isSymbolicLink).toList()) {
        Files.delete(link);
      }
    }
  }

  private static List<Path> list(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  private void run(String... command) throws IOException, InterruptedException {
    new Program(home, List.of(command)).awaitExit(0);
  }
}
