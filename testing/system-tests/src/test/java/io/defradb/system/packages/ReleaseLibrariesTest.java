package io.defradb.system.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.lang.module.ModuleFinder;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collects the connectors and the Maven repository of a release from the modules of this build. */
@Tag("long")
class ReleaseLibrariesTest {
  private static final Path CHECKOUT = Path.of(System.getProperty("defradb.home", "../.."));
  private static final Path SCRIPT = CHECKOUT.resolve("tools/distribution/src/release/libraries");

  @TempDir static Path release;

  @BeforeAll
  static void collectOnce() throws Exception {
    assumeThat(CHECKOUT.resolve("connect-sink/target/bom.json"))
        .as("an SBOM and Javadoc, which only an online build with -Prelease makes")
        .exists();
    collect(release, "UTC");
  }

  @Test
  void givenARelease_whenItsRepositoryIsUnpacked_thenLibrariesHaveSourcesAndJavadoc()
      throws Exception {
    try (FileSystem zip = FileSystems.newFileSystem(files(release, "-maven.zip").get(0))) {
      Path root = zip.getPath("/");
      assertThat(files(root, ".pom"))
          .map(pom -> pom.getName(3).toString())
          .contains("defradb-parent", "defradb-bom", "defradb-junit", "connect-sink");
      for (Path pom : files(root, ".pom")) {
        boolean hasJars = !Files.readString(pom).contains("<packaging>pom</packaging>");
        String name = pom.getName(3) + "-" + pom.getName(4);
        for (String suffix :
            hasJars ? List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar") : List.of(".pom")) {
          assertThat(pom.resolveSibling(name + suffix + ".sha1"))
              .hasContent(digest("SHA-1", pom.resolveSibling(name + suffix)));
        }
      }
    }
  }

  /** Programs for version 0.1 require the name that Java derives from the file's name. */
  @Test
  void givenALibrary_whenItsJarIsRenamed_thenItKeepsItsModuleName(@TempDir Path folder)
      throws Exception {
    try (FileSystem zip = FileSystems.newFileSystem(files(release, "-maven.zip").get(0))) {
      List<Path> jars =
          files(zip.getPath("/"), ".jar").stream()
              .filter(jar -> jar.getName(3).toString().startsWith("defradb-"))
              .filter(jar -> jar.toString().endsWith(jar.getName(4) + ".jar"))
              .toList();
      assertThat(jars).isNotEmpty();
      for (Path jar : jars) {
        Path renamed = Files.copy(jar, folder.resolve("library" + jars.indexOf(jar) + ".jar"));
        assertThat(ModuleFinder.of(renamed).findAll())
            .map(module -> module.descriptor().name())
            .containsExactly(jar.getName(3).toString().replace('-', '.'));
      }
    }
  }

  @Test
  void givenARelease_whenAZipIsDownloaded_thenItsChecksumIsBesideIt() throws Exception {
    List<Path> zips = files(release, ".zip");
    assertThat(zips).hasSize(5);
    for (Path zip : zips) {
      assertThat(Path.of(zip + ".sha256"))
          .hasContent(digest("SHA-256", zip) + "  " + zip.getFileName());
    }
  }

  @Test
  void givenAConnector_whenItsSbomIsRead_thenItHasItsLibrariesButNotKafka() throws Exception {
    List<Path> sboms =
        files(release, ".cdx.json").stream()
            .filter(file -> file.getFileName().toString().startsWith("defradb-kafka-"))
            .toList();
    assertThat(sboms).hasSize(3);
    for (Path sbom : sboms) {
      assertThat(Files.readString(sbom)).contains("jackson-core").doesNotContain("kafka-clients");
    }
  }

  @Test
  void givenAnotherTimeZone_whenTheFilesAreCollectedAgain_thenTheyAreEqual(@TempDir Path again)
      throws Exception {
    collect(again, "Asia/Tokyo");
    for (Path file : files(release, "")) {
      assertThat(Files.mismatch(file, again.resolve(file.getFileName())))
          .as("%s", file)
          .isEqualTo(-1);
    }
  }

  private static void collect(Path target, String timeZone) throws Exception {
    var script = new ProcessBuilder(SCRIPT.toString(), target.toString());
    script.environment().put("TZ", timeZone);
    assertThat(script.redirectError(ProcessBuilder.Redirect.INHERIT).start().waitFor()).isZero();
  }

  private static List<Path> files(Path folder, String suffix) throws Exception {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(it -> Files.isRegularFile(it) && it.toString().endsWith(suffix)).toList();
    }
  }

  private static String digest(String algorithm, Path file) throws Exception {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance(algorithm).digest(Files.readAllBytes(file)));
  }
}
