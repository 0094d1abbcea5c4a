package io.defradb.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks what {@code bin/defradb} starts. A script replaces Java and prints its arguments, with
 * those from files of options.
 */
class LauncherTest {
  private static final Path CHECKOUT = Path.of(System.getProperty("defradb.home", ".."));
  private static final Path LAUNCHER = CHECKOUT.resolve("bin/defradb");
  private static final Path OPTIONS = CHECKOUT.resolve("defradb-node/src/main/jvm");

  @TempDir Path folder;

  private String start(Map<String, String> environment) throws IOException {
    return start(folder.resolve("bin/defradb"), environment);
  }

  private String start(Path launcher, Map<String, String> environment) throws IOException {
    Files.createDirectories(folder.resolve("bin"));
    Files.createDirectories(folder.resolve("lib"));
    Files.copy(LAUNCHER, folder.resolve("bin/defradb"));
    Path options = Files.createDirectories(folder.resolve("lib/jvm"));
    try (Stream<Path> files = Files.list(OPTIONS)) {
      for (Path file : files.toList()) {
        Files.copy(file, options.resolve(file.getFileName()));
      }
    }
    addCommand(
        "java",
        """
        #!/bin/sh
        if [ "$1" = -version ]; then
          echo "openjdk version \\"$JAVA_VERSION\\" 2026-01-01" >&2
        else
          for word in "$@"; do
            case $word in @*) word=$(grep -v '^#' "${word#@}") || exit 1 ;; esac
            words="$words $word"
          done
          echo arenas=$MALLOC_ARENA_MAX locale=$LC_ALL $words
        fi
        """);
    var command = new ProcessBuilder("sh", launcher.toString(), "start");
    command.directory(folder.resolve("bin").toFile()).redirectErrorStream(true);
    command.environment().remove("MALLOC_ARENA_MAX");
    command.environment().put("JAVA_HOME", folder.toString());
    command.environment().put("JAVA_VERSION", "25.0.1");
    command.environment().putAll(environment);
    try (var out = command.start().getInputStream()) {
      return new String(out.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void givenNoBoundOfNativeHeaps_whenANodeIsStarted_thenItHasTwo() throws IOException {
    assertThat(start(Map.of())).startsWith("arenas=2 ").contains("-Xmx512m").contains(" start\n");
  }

  @Test
  void givenAHeapOfItsOwn_whenANodeIsStarted_thenItEndsWhenMemoryRunsOut() throws IOException {
    assertThat(start(Map.of("DEFRADB_HEAP", "2g")))
        .contains("-Xmx2g")
        .contains("-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void givenAnotherCollector_whenANodeIsStarted_thenTheDefaultOneIsTurnedOff() throws IOException {
    assertThat(start(Map.of("DEFRADB_JAVA_OPTS", "-XX:+UseG1GC")))
        .contains(" -XX:-UseSerialGC -XX:+UseG1GC ");
  }

  @Test
  void givenABoundOfNativeHeaps_whenANodeIsStarted_thenItStays() throws IOException {
    assertThat(start(Map.of("MALLOC_ARENA_MAX", "5"))).startsWith("arenas=5 ");
  }

  @Test
  void givenAnEarlyAccessJava_whenANodeIsStarted_thenItRuns() throws IOException {
    assertThat(start(Map.of("JAVA_VERSION", "26-ea"))).contains(" start\n");
  }

  @ParameterizedTest
  @CsvSource({"1.8.0", "17.0.1", "24"})
  void givenAnOlderJava_whenANodeIsStarted_thenTheMessageNamesBothVersions(String version)
      throws IOException {
    assertThat(start(Map.of("JAVA_VERSION", version)))
        .startsWith("Error: DefraDB needs Java 25 or newer")
        .contains("is Java " + version);
  }

  @Test
  void givenNoJavaHome_whenANodeIsStarted_thenTheFirstJavaOnThePathRuns() throws IOException {
    assertThat(start(Map.of("JAVA_HOME", "", "PATH", path()))).startsWith("arenas=");
  }

  @Test
  void givenASystemWithoutTheUsualLocale_whenANodeIsStarted_thenItHasThatOfTheUser()
      throws IOException {
    addCommand(
        "locale", "#!/bin/sh\n[ $LC_ALL = nb_NO.utf8 ] && echo UTF-8 || echo ANSI_X3.4-1968\n");
    assertThat(start(Map.of("LC_ALL", "nb_NO.utf8", "PATH", path())))
        .contains(" locale=nb_NO.utf8 ");
  }

  @Test
  void givenAReadlinkWithoutOptions_whenALinkToTheLauncherIsStarted_thenItFindsTheProgram()
      throws IOException {
    addCommand("readlink", "#!/bin/sh\n[ $# = 1 ] && PATH=${PATH#*:} && exec readlink \"$1\"\n");
    Path link = Files.createDirectories(folder.resolve("other/place")).resolve("defradb");
    Files.createSymbolicLink(link, Path.of("../../bin/defradb"));
    assertThat(start(link, Map.of("PATH", path())))
        .contains(" -cp " + folder.toRealPath().resolve("lib/defradb.jar"));
  }

  @Test
  void givenALinkToTheFolderBin_whenTheLauncherIsStartedThere_thenItFindsTheProgram()
      throws IOException {
    Path link = Files.createDirectory(folder.resolve("other")).resolve("bin");
    Files.createSymbolicLink(link, Path.of("../bin"));
    assertThat(start(link.resolve("defradb"), Map.of()))
        .contains(" -cp " + folder.toRealPath().resolve("lib/defradb.jar"));
  }

  @ParameterizedTest
  @CsvSource({"defradb", "here/defradb"})
  void givenASearchPathForFolders_whenTheLauncherHasARelativePath_thenItFindsTheProgram(Path path)
      throws IOException {
    Path link = Files.createDirectories(folder.resolve("bin/here")).resolve("defradb");
    Files.createSymbolicLink(link, Path.of("../defradb"));
    assertThat(start(path, Map.of("CDPATH", ".")))
        .contains(" -cp " + folder.toRealPath().resolve("lib/defradb.jar"));
  }

  @ParameterizedTest
  @CsvSource({"-Dany=1, true", "-XX:AOTConfiguration=new.aotconf, false"})
  void givenAnAotCache_whenANodeIsStarted_thenItIsUsedUnlessJavaMakesAnother(
      String options, boolean isUsed) throws IOException {
    Files.createFile(Files.createDirectories(folder.resolve("lib")).resolve("node-25.0.1.aot"));
    assertThat(start(Map.of("DEFRADB_JAVA_OPTS", options)).contains("-XX:AOTCache="))
        .isEqualTo(isUsed);
  }

  private void addCommand(String name, String script) throws IOException {
    Path command = Files.createDirectories(folder.resolve("bin")).resolve(name);
    Files.writeString(command, script);
    Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwx------"));
  }

  private String path() {
    return folder.resolve("bin") + ":" + System.getenv("PATH");
  }
}
