package io.defradb.system.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.defradb.lens.LensModules;
import java.io.File;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes a package and runs it like a user who has no Java: only two small commands are on the path.
 */
class PackageTest {
  private static final Path CHECKOUT =
      Path.of(System.getProperty("defradb.home", "..")).toAbsolutePath().normalize();
  private static final long MINUTES_MAX = 5;
  private static final String QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";

  @TempDir Path folder;

  @Test
  void givenAMachineWithoutJava_whenThePackageIsUnpacked_thenAllPartsOfANodeWork()
      throws Exception {
    create("made", 100);
    Files.move(folder.resolve("made"), folder.resolve("an other place"));
    Path path = Files.createDirectory(folder.resolve("path"));
    for (String command : List.of("env", "readlink")) {
      Files.createSymbolicLink(path.resolve(command), Path.of("/usr/bin", command));
    }
    Files.createSymbolicLink(path.resolve("defradb"), Path.of("../an other place/bin/defradb"));

    // A cache that Java cannot use would be an error with this option.
    assertThat(defradb("-XX:AOTMode=on", "version")).contains("defradb ", " on Java ");
    assertArchivesHaveNoMachineCode();
    Path log = folder.resolve("log");
    Process node =
        shell("-XX:AOTMode=on", "start", "--no-mdns", "--p2paddr", QUIC, "--url", "127.0.0.1:0")
            .redirectOutput(log.toFile())
            .start();
    try {
      Awaitility.await()
          .atMost(MINUTES_MAX, TimeUnit.MINUTES)
          .until(() -> !node.isAlive() || Files.readString(log).contains("GraphQL endpoint"));
      String url =
          Files.readString(log).replaceFirst("(?s).*endpoint at (\\S+)/api/v0/graphql.*", "$1");
      defradb("", "client", "--url", url, "schema", "add", "type User { name: String }");
      String create = "mutation { create_User(input: {name: \"Bob\"}) { name } }";
      assertThat(defradb("", "client", "--url", url, "query", create)).contains("\"Bob\"");
      assertLibrariesWork(url);
      // The container image sets this address, and a container may not know its own name.
      String noNames = "-Djdk.net.hosts.file=" + Files.createFile(folder.resolve("hosts"));
      String wildcard = url.replace("127.0.0.1", "0.0.0.0");
      assertThat(defradb(noNames, "client", "--url", wildcard, "query", "{ User { name } }"))
          .contains("\"Bob\"");
      node.destroy();
      assertThat(node.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).isTrue();
      assertThat(node.exitValue()).isZero();
    } finally {
      node.destroyForcibly().onExit().join();
    }
    assertThat(Files.readString(log)).doesNotContain("WARNING", "Exception", " ERR ");
  }

  /** Code for the processor of the build would crash one with fewer instructions. */
  private void assertArchivesHaveNoMachineCode() throws Exception {
    for (String command : List.of("client", "start")) {
      assertThat(defradb("-XX:AOTMode=on -Xlog:aot+codecache+init", command, "--help"))
          .contains("AOT Code Cache is empty");
    }
  }

  /** Uses the libraries that load native code, resources or generated classes. */
  private void assertLibrariesWork(String url) throws Exception {
    assertThat(defradb("", "client", "--url", url, "p2p", "info")).contains("/quic-v1");
    assertThat(get(url + "/console/graphiql.js")).contains("GraphiQL");
    assertThat(get(url + "/metrics")).contains("defradb_heap_used_bytes");
    String lens =
        "{\"Lenses\":[{\"Path\":\"%s\",\"Arguments\":{\"city\":\"Rome\"}}]}"
            .formatted(LensModules.write(folder, "lens", LensModules.merging()));
    String view = "type Local @materialized(if: false) { name: String city: String }";
    defradb("", "client", "--url", url, "view", "add", "User { name }", view, lens);
    assertThat(defradb("", "client", "--url", url, "query", "{ Local { city } }")).contains("Rome");
  }

  private static String get(String url) throws Exception {
    try (InputStream body = URI.create(url).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void givenTwoBuilds_whenTheyMakeNoCaches_thenAllFilesAreEqual() throws Exception {
    create("one", 0);
    create("two", 0);
    try (Stream<Path> files = Files.walk(folder.resolve("one"))) {
      for (Path file : files.toList()) {
        Path other = folder.resolve("two").resolve(folder.resolve("one").relativize(file));
        assertThat(Files.getLastModifiedTime(other)).isEqualTo(Files.getLastModifiedTime(file));
        if (Files.isRegularFile(file)) {
          assertThat(Files.mismatch(file, other)).as("%s", file).isEqualTo(-1);
        }
      }
    }
  }

  /** Makes a package, or skips the test if there is no JDK for that. */
  private void create(String name, int requests) throws Exception {
    Optional<Path> jdk = NewerJdk.find();
    assumeThat(jdk).as("a JDK 25 or newer, in JAVA_HOME or /usr/lib/jvm").isPresent();
    run(
        List.of(
            jdk.orElseThrow().resolve("bin/java").toString(),
            "-cp",
            CHECKOUT.resolve("distribution/target/classes")
                + File.pathSeparator
                + System.getProperty("java.class.path"), // for ASM
            "io.defradb.distribution.PackageCommand",
            CHECKOUT.resolve("defradb-node/target/defradb").toString(),
            folder.resolve(name).toString(),
            "2026-01-01T00:00:00Z",
            Integer.toString(requests)));
  }

  private ProcessBuilder shell(String javaOptions, String... arguments) {
    var words = new ArrayList<>(List.of(folder.resolve("path/defradb").toString()));
    words.addAll(List.of(arguments));
    var builder = new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", folder.resolve("path").toString());
    builder.environment().put("HOME", folder.toString());
    builder.environment().put("DEFRA_KEYRING_SECRET", "secret");
    builder.environment().put("DEFRADB_JAVA_OPTS", javaOptions);
    return builder;
  }

  private String defradb(String javaOptions, String... arguments) throws Exception {
    return output(shell(javaOptions, arguments));
  }

  private void run(List<String> command) throws Exception {
    output(new ProcessBuilder(command).redirectErrorStream(true));
  }

  /** Returns the output of a command that must succeed. */
  private String output(ProcessBuilder command) throws Exception {
    Path output = Files.createTempFile(folder, "output", ".txt");
    Process process = command.redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).as("%s", command).isTrue();
    } finally {
      process.destroyForcibly();
    }
    assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    return Files.readString(output);
  }
}
