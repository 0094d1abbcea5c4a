package io.defradb.system.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.github.dockerjava.api.DockerClient;
import io.defradb.quickstart.server.ConnectApi;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.quickstart.server.Servers;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.ImagePullPolicy;

/** Starts the images that {@code make images} made, if there are any and an engine to run them. */
@Tag("long")
class ContainerImageTest {
  private static final Path HOME =
      Path.of(System.getProperty("defradb.home", "../..")).toAbsolutePath().normalize();
  private static final Duration START_WAIT = Duration.ofMinutes(3);
  private static final ImagePullPolicy NEVER = image -> false;

  @TempDir Path folder;

  @Test
  void givenOnlyASecretAndAVolumeToWriteTo_whenTheNodeIsStoppedAndStarted_thenItHasItsDocuments()
      throws Exception {
    String image = load("defradb");
    Path secret = folder.resolve("secret");
    Files.writeString(secret, "DEFRA_KEYRING_SECRET='a secret'\n");
    try (var node = new GenericContainer<>(image)) {
      node.withImagePullPolicy(NEVER)
          .withFileSystemBind(secret.toString(), "/run/secrets/defradb", BindMode.READ_ONLY)
          .withTmpFs(Map.of("/tmp", "rw"))
          .withCreateContainerCmdModifier(
              command -> command.getHostConfig().withReadonlyRootfs(true))
          .withStartupTimeout(START_WAIT)
          .waitingFor(Wait.forSuccessfulCommand("defradb-health"))
          .start();
      assertThat(output(node, "id", "-u")).isEqualTo("10001\n");
      output(node, "defradb", "client", "schema", "add", "type User { name: String age: Int }");
      String create = "mutation { create_User(input: {name: \"Bob\", age: 31}) { name } }";
      assertThat(output(node, "defradb", "client", "query", create)).contains("\"Bob\"");

      DockerClient engine = node.getDockerClient();
      engine.stopContainerCmd(node.getContainerId()).withTimeout(60).exec();
      assertThat(
              engine.inspectContainerCmd(node.getContainerId()).exec().getState().getExitCodeLong())
          .as("the node received the signal and closed its store")
          .isZero();
      engine.startContainerCmd(node.getContainerId()).exec();
      Awaitility.await()
          .atMost(START_WAIT)
          .until(() -> node.execInContainer("defradb-health").getExitCode() == 0);
      assertThat(output(node, "defradb", "client", "query", "{ User { name } }"))
          .contains("\"Bob\"");
    }
  }

  @Test
  void givenABroker_whenTheWorkerStarts_thenItHasBothConnectors() throws Exception {
    String image = load("defradb-connect");
    int kafka = FreePorts.consecutive(2); // its controller listens on the next port
    var settings = new ServerSettings(HOME, folder, FreePorts.next(), kafka, FreePorts.next());
    var servers = new Servers(settings);
    servers.formatBroker();
    try (ManagedProcess broker = servers.broker();
        var worker = new GenericContainer<>(image)) {
      servers.startBroker(broker);
      worker
          .withImagePullPolicy(NEVER)
          .withNetworkMode("host")
          .withEnv("CONNECT_BOOTSTRAP_SERVERS", settings.kafkaAddress())
          .withEnv("CONNECT_LISTENERS", settings.connectUrl())
          .start();
      Awaitility.await().atMost(START_WAIT).until(new ConnectApi(settings.connectUrl())::isReady);
    }
  }

  /** Loads an image from its archive and returns its name, or skips the test. */
  private static String load(String name) throws IOException {
    Path packages = HOME.resolve("tools/distribution/target/packages");
    List<Path> archives = List.of();
    if (Files.isDirectory(packages)) {
      try (Stream<Path> files = Files.list(packages)) {
        archives =
            files
                .filter(file ->
                    file.getFileName().toString().matches(name + "-\\d.*\\.image\\.tar\\.gz"))
                .toList();
      }
    }
    assumeThat(archives).as("an archive in %s, made by `make images`", packages).hasSize(1);
    assumeThat(DockerClientFactory.instance().isDockerAvailable()).as("a Docker engine").isTrue();
    Path archive = archives.get(0);
    try (InputStream content = new GZIPInputStream(Files.newInputStream(archive))) {
      DockerClientFactory.instance().client().loadImageCmd(content).exec();
    }
    return archive
        .getFileName()
        .toString()
        .replaceFirst("^" + name + "-(.*)-linux-.*", name + ":$1");
  }

  private static String output(GenericContainer<?> container, String... command) throws Exception {
    ExecResult result = container.execInContainer(command);
    assertThat(result.getExitCode()).as(result.getStderr()).isZero();
    return result.getStdout();
  }
}
