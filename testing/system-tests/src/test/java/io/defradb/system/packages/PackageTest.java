package io.defradb.system.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.defradb.lens.LensModules;
import io.defradb.testing.FreePorts;
import io.defradb.testing.JavaCommand;
import io.defradb.testing.Pebble;
import io.defradb.testing.PrivateSecretService;
import java.io.File;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Makes a package and runs it like a user who has no Java: only two small commands are on the path.
 */
@Tag("long")
class PackageTest {
  private static final Path CHECKOUT =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();
  private static final long MINUTES_MAX = 5;
  private static final String QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";

  /** The place in a Linux program that names its processor. */
  private static final int ELF_MACHINE = 18;

  private static final byte ELF_ARM64 = (byte) 183;

  @TempDir static Path folder;
  private static Path unpacked;

  @BeforeAll
  static void createAndMove() throws Exception {
    unpacked = Files.move(create("made", 100), folder.resolve("an other place"));
  }

  @Test
  void givenAMachineWithoutJava_whenThePackageIsUnpacked_thenAllPartsOfANodeWork()
      throws Exception {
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
          .until(() -> !node.isAlive() || Files.exists(folder.resolve("ready")));
      String url =
          Files.readString(log).replaceFirst("(?s).*endpoint at (\\S+)/api/v0/graphql.*", "$1");
      defradb("", "client", "--url", url, "schema", "add", "type User { name: String }");
      String create = "mutation { create_User(input: {name: \"Bob\"}) { name } }";
      assertThat(defradb("", "client", "--url", url, "query", create)).contains("\"Bob\"");
      assertThat(defradb("-Xlog:class+load", "client", "--url", url, "query", "{ User { name } }"))
          .as("a command that reads the node's config.yaml finds its classes in the archive")
          .doesNotContain("source: jrt:/io.defradb");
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

  @Test
  void givenAnAuthorityAndASecretService_thenTheRuntimeHasWhatTheirLibrariesNeed()
      throws Exception {
    try (var pebble = new Pebble(folder.resolve("pebble"), Duration.ofDays(90));
        var secrets = new PrivateSecretService(folder.resolve("secrets"))) {
      var command = new ArrayList<>(List.of(unpacked.resolve("bin/defradb").toString(), "start"));
      command.addAll(
          List.of(
              "--no-p2p", "--url=127.0.0.1:0", "--tls-domain=db.test", "--keyring-backend=system"));
      command.addAll(pebble.flags());
      Process node = secrets.programs().start("node", "", command);
      Awaitility.await()
          .atMost(MINUTES_MAX, TimeUnit.MINUTES)
          .until(
              () -> !node.isAlive() || secrets.programs().read("node.err").contains("Providing"));

      assertThat(secrets.programs().read("node.err")).contains("Providing HTTP API at https://");
      assertThat(secrets.lookUp("defradb", "encryption-key")).isNotEmpty();
    }
  }

  @Test
  void givenSourceHub_whenItsPortIsClosed_thenTheRuntimeHasWhatGrpcNeedsToFindThatOut()
      throws Exception {
    String root = "--rootdir=" + folder.resolve("chained");
    String chain = "127.0.0.1:" + FreePorts.next();
    String url = "--url=127.0.0.1:" + FreePorts.next();
    Path log = folder.resolve("chained.log");
    ProcessBuilder program = shell("").redirectOutput(Redirect.appendTo(log.toFile()));
    program.environment().put("PATH", "/usr/bin");
    program.environment().remove("DEFRADB_READY_FILE");
    Map.of(
            "CHAINID",
            "test",
            "KEYNAME",
            "account",
            "GRPCADDRESS",
            chain,
            "COMETRPCADDRESS",
            "tcp://" + chain)
        .forEach((name, value) ->
            program.environment().put("DEFRA_ACP_DOCUMENT_SOURCEHUB_" + name, value));
    String defradb = unpacked.resolve("bin/defradb").toString();
    assertThat(
            program
                .command(defradb, "keyring", "import", root, "account", "11".repeat(32))
                .start()
                .waitFor())
        .isZero();
    Process node =
        program
            .command(defradb, "start", root, url, "--no-p2p", "--document-acp-type=source-hub")
            .start();
    try {
      Awaitility.await()
          .atMost(MINUTES_MAX, TimeUnit.MINUTES)
          .until(() -> !node.isAlive() || Files.readString(log).contains("Providing"));
      String sdl = "type Note @policy(id: \"1\", resource: \"note\") { text: String }";
      program.command(defradb, "client", root, url, "schema", "add", sdl).start().waitFor();
    } finally {
      node.destroyForcibly().onExit().join();
    }
    assertThat(Files.readString(log))
        .contains("SourceHub is unavailable", "Connection refused")
        .doesNotContain("WARNING");
  }

  /** Code for the processor of the build would crash one with fewer instructions. */
  private void assertArchivesHaveNoMachineCode() throws Exception {
    // Later updates of Java 25 look for such code only on request.
    String load = "-XX:AOTMode=on -XX:+UnlockDiagnosticVMOptions -XX:+AOTAdapterCaching";
    for (String command : List.of("client", "start")) {
      assertThat(defradb(load + " -Xlog:aot+codecache+init", command, "--help"))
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
  void givenAnArchive_whenAReleaseChecksIt_thenItsNodeKeepsADocument() throws Exception {
    String archive = folder.resolve("package.tar").toString();
    run("tar", "-C", folder.toString(), "-cf", archive, unpacked.getFileName().toString());
    assertThat(run(CHECKOUT.resolve("tools/distribution/src/release/check").toString(), archive))
        .contains("Zoë");
  }

  @Test
  void givenModulesForArm_whenAPackageIsLinked_thenAllItsProgramsAreForArm() throws Exception {
    String jmods = System.getProperty("arm64.jmods");
    assumeThat(jmods).as("-Darm64.jmods, the modules of a JDK for Linux on arm64").isNotNull();
    Path arm = create("arm", 0, "--jmods=" + jmods);
    try (Stream<Path> libraries = Files.list(arm.resolve("lib/native"))) {
      assertThat(Stream.concat(libraries, Stream.of(arm.resolve("runtime/bin/java"))))
          .hasSize(5)
          .allSatisfy(it -> assertThat(Files.readAllBytes(it)[ELF_MACHINE]).isEqualTo(ELF_ARM64));
    }
  }

  @Test
  void givenThePackagesArchivesOfClasses_whenItIsMadeAgain_thenAllFilesAreEqual() throws Exception {
    assertEqualFiles(unpacked, create("again", 100, "--archives=" + unpacked));
  }

  @Test
  void givenTwoBuilds_whenTheyMakeNoCaches_thenAllFilesAreEqual() throws Exception {
    assertEqualFiles(create("one", 0), create("two", 0));
  }

  private static void assertEqualFiles(Path first, Path second) throws Exception {
    try (Stream<Path> files = Files.walk(first)) {
      for (Path file : files.toList()) {
        Path other = second.resolve(first.relativize(file));
        assertThat(Files.getLastModifiedTime(other)).isEqualTo(Files.getLastModifiedTime(file));
        if (Files.isRegularFile(file)) {
          assertThat(Files.mismatch(file, other)).as("%s", file).isEqualTo(-1);
        }
      }
    }
  }

  private static Path create(String name, int requests, String... options) throws Exception {
    var command =
        JavaCommand.of(
            "-cp",
            CHECKOUT.resolve("tools/distribution/target/classes")
                + File.pathSeparator
                + System.getProperty("java.class.path"), // for ASM
            "io.defradb.distribution.PackageCommand",
            CHECKOUT.resolve("defradb-node/target/defradb").toString(),
            folder.resolve(name).toString(),
            "2026-01-01T00:00:00Z",
            Integer.toString(requests));
    command.addAll(List.of(options));
    run(command.toArray(String[]::new));
    return folder.resolve(name);
  }

  private ProcessBuilder shell(String javaOptions, String... arguments) {
    var words = new ArrayList<>(List.of(folder.resolve("path/defradb").toString()));
    words.addAll(List.of(arguments));
    var builder = new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", folder.resolve("path").toString());
    builder.environment().put("HOME", folder.toString());
    builder.environment().put("DEFRA_KEYRING_SECRET", "secret");
    builder.environment().put("DEFRADB_READY_FILE", "ready");
    builder.environment().put("DEFRADB_JAVA_OPTS", javaOptions);
    return builder;
  }

  private String defradb(String javaOptions, String... arguments) throws Exception {
    return output(shell(javaOptions, arguments));
  }

  private static String run(String... command) throws Exception {
    return output(new ProcessBuilder(command).redirectErrorStream(true));
  }

  /** Returns the output of a command that must succeed. */
  private static String output(ProcessBuilder command) throws Exception {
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
