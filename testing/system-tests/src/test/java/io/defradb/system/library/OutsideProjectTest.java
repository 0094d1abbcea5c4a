package io.defradb.system.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.defradb.junit.NodeExtension;
import io.defradb.system.guide.Newcomer;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the libraries of a release in plain, modular, shaded and Spring Boot applications. */
@Tag("long")
class OutsideProjectTest {
  /** The jars that Maven puts on the module path of a program that requires the database. */
  private static final String REQUIRED_JARS =
      ".*/(defradb-(core|storage|model|engine|query|objects|database)"
          + "|jackson-(annotations|core|databind)|slf4j-api)/.*";

  private static final String SOURCES = "testing/system-tests/src/test/resources/outside/";
  private static final String PACKAGING = "docs/reference/java/packaging.md";
  private static final String STARTER =
      "<dependency><groupId>io.defradb</groupId>"
          + "<artifactId>defradb-spring-boot-starter</artifactId></dependency>";
  private static final String ALL_MODULES = "--add-modules=ALL-MODULE-PATH";

  /** The node uses these modules only if it is asked to, and says so if they are missing. */
  private static final String OPTIONAL_MODULE =
      "io/defradb/node/(SourceHubSetup -> io/defradb/sourcehub|MqttSetup -> io/defradb/mqtt)/.*";

  private static final String MAIN = "--module=app/app.Main";
  private static final boolean IS_PLATFORM_OF_THE_MANUAL =
      OS.LINUX.isCurrentOs() && System.getProperty("os.arch").equals("amd64");

  private static ReleaseWorkspace workspace;

  @RegisterExtension
  static final NodeExtension HUB =
      NodeExtension.withTypes("type Lake { name: String }").withPeerPort();

  @BeforeAll
  static void build(@TempDir Path home) throws Exception {
    workspace = new ReleaseWorkspace(home);
    for (String library : List.of("database", "libp2p")) {
      String example = example("libraries/" + library + "/README.md", "java", 0);
      plain(library)
          .write(
              "src/main/java/Main.java", example.replaceFirst("public class \\w+", "class Main"));
    }
    plain("node").add(SOURCES + "node");
    plain("replication")
        .add(SOURCES + "sync")
        .edit("</plugins>", example(PACKAGING, "xml", 0) + "$0")
        .edit(
            "(?m)^  </dependencies>",
            "<dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId>"
                + "<version>"
                + ReleaseWorkspace.pinned("slf4j.version")
                + "</version></dependency>$0");
    spring(3, STARTER);
    spring(4, IS_PLATFORM_OF_THE_MANUAL ? example(PACKAGING, "xml", 1) : STARTER);
    workspace.build();
  }

  @AfterAll
  static void unlink() throws IOException {
    workspace.unlink();
  }

  private static OutsideProject plain(String library) throws IOException {
    return workspace.project(library).add(SOURCES + "plain").edit("LIBRARY", "defradb-" + library);
  }

  private static void spring(int major, String dependencies) throws IOException {
    boot(major)
        .add(SOURCES + "spring")
        .withSpringBoot(major)
        .edit("<!-- STARTER -->", dependencies);
  }

  private static OutsideProject boot(int major) {
    return workspace.project("boot" + major);
  }

  private static String example(String page, String language, int index) throws IOException {
    String text = Files.readString(Newcomer.CHECKOUT.resolve(page));
    return text.split("```" + language + "\n")[index + 1].split("```")[0];
  }

  @ParameterizedTest
  @CsvSource({"database, Baikal", "libp2p, Hello Ada"})
  void givenALibrary_thenTheExampleOfItsPageRuns(String library, String output) throws Exception {
    OutsideProject project = workspace.project(library);
    assertThat(project.run("-cp", "target/classes:" + project.classPath(), "Main"))
        .contains(output);
  }

  @Test
  void givenOnlyRequiredModulesOnTheModulePath_thenItSyncsAndLogsValues() throws Exception {
    OutsideProject project = workspace.project("replication");
    Map<Boolean, String> jars =
        project.dependencies().stream()
            .map(Path::toString)
            .collect(
                Collectors.partitioningBy(
                    jar -> jar.matches(REQUIRED_JARS), Collectors.joining(":")));

    assertThat(project.run("-p", "target/classes:" + jars.get(true), "-cp", jars.get(false), MAIN))
        .contains("Baikal", "io.defradb.net", "Collection=Lake");
  }

  @Test
  void givenAllJarsOnTheModulePath_thenTheDatabaseNamesTheOptionWithWhichItSyncs()
      throws Exception {
    OutsideProject project = workspace.project("replication");
    String path = "target/classes:" + project.classPath();

    assertThat(Program.java(project.folder(), "-p", path, MAIN).awaitExit(1))
        .contains("--add-modules ALL-MODULE-PATH");
    assertThat(project.run("-p", path, ALL_MODULES, MAIN)).contains("Baikal");
  }

  @Test
  void givenAllJarsOnTheModulePath_thenANodeServesItsClient() throws Exception {
    OutsideProject project = workspace.project("node");
    assertThat(project.run("-p", "target/classes:" + project.classPath(), ALL_MODULES, MAIN))
        .contains("/metrics 200", "main.js 200", "react.js 200", "Baikal");
  }

  @Test
  void givenThePackagingOfTheManual_thenJarsAreSmallAndWork() throws Exception {
    assumeThat(IS_PLATFORM_OF_THE_MANUAL).isTrue();
    OutsideProject shaded = workspace.project("replication");

    assertThat(shaded.run("-cp", shaded.jar().toString(), "app.Main")).contains("Baikal");
    assertThat(Files.size(shaded.jar())).isLessThan(40_000_000);
    assertThat(Files.size(boot(4).jar())).isLessThan(100_000_000);
    assertThat(example(PACKAGING, "xml", 1)).contains(ReleaseWorkspace.pinned("rocksdb.version"));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void givenASpringBootJarWithWebFlux_thenItSyncsWithHealthMetricsAndLogValues(int major)
      throws Exception {
    String output =
        boot(major)
            .run(
                "-jar",
                boot(major).jar().toString(),
                "--defradb.directory=data",
                "--defradb.identity-key=" + "5e".repeat(32),
                "--defradb.sync.peers=" + HUB.peerAddress(),
                "--hub=" + HUB.url(),
                "--lake=Lake" + major,
                "--defradb.sync.collections=Lake");

    assertThat(output)
        .contains("\"status\":\"UP\"", "\"pending\":0", "\"value\":1.0", "Collection=Lake");
    assertThat(output).as("the documents of the hub").contains("{\"name\":\"Lake" + major);
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void givenSpringBoot_thenTestsWithTheJUnitExtensionPass(int major) {
    assertThat(boot(major).folder().resolve("target/surefire-reports/app.NodeTest.txt"))
        .content()
        .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
  }

  @ParameterizedTest
  @CsvSource({
    "3, .*(/Boot4|libp2p/quic/).* -> .*|.*/TcpLoops -> .*/IoEventLoopGroup",
    "4, .*/Boot3Health.* -> .*"
  })
  void givenTheVersionsOfSpringBoot_thenOnlyCodeForTheOtherVersionDoesNotLink(
      int major, String expected) throws Exception {
    assertThat(Linkage.findMissing(boot(major).dependencies()))
        .isNotEmpty()
        .filteredOn(line -> !line.matches(expected))
        .filteredOn(line -> !line.matches(OPTIONAL_MODULE))
        .isEmpty();
  }

  @Test
  void givenSpringBoot3_thenNoJarOfANewerNettyReplacesItsClasses() throws Exception {
    assertThat(boot(3).dependencies())
        .map(jar -> jar.getFileName().toString())
        .filteredOn(name -> name.startsWith("netty-") && !name.matches(".*(quic|tcnative).*"))
        .isNotEmpty()
        .allMatch(name -> name.contains("-4.1."));
  }

  @Test
  void givenTheStarter_thenItDescribesItsPropertiesForIdes() throws Exception {
    Path starter =
        boot(3).dependencies().stream()
            .filter(jar -> jar.toString().contains("/defradb-spring-boot-starter/"))
            .findFirst()
            .orElseThrow();
    try (FileSystem jar = FileSystems.newFileSystem(starter)) {
      assertThat(Files.readString(jar.getPath("META-INF/spring-configuration-metadata.json")))
          .contains("defradb.sync.peers", "Directory of the embedded database");
    }
  }
}
