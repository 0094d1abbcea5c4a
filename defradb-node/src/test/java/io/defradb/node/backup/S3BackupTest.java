package io.defradb.node.backup;

import static io.defradb.node.testing.BackedUpNode.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import io.defradb.cli.InProcessCli;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a real S3 server, SeaweedFS, which {@code .ci/install} installs. */
@Tag("slow")
class S3BackupTest {
  private static final Path WEED =
      Path.of(
          System.getProperty(
              "seaweedfs", System.getProperty("user.home") + "/.cache/defradb/seaweedfs/bin/weed"));
  private static final String IDENTITIES =
      """
      {"identities":[{"name":"test","actions":["Admin","Read","Write","List"],
        "credentials":[{"accessKey":"access","secretKey":"the secret"}]}]}
      """;

  @TempDir Path folder;

  @Test
  void givenABucket_thenBackupsAreAddedDeletedAndRestored() throws Exception {
    assumeTrue(Files.isExecutable(WEED), "SeaweedFS is not installed: run .ci/install");
    List<Integer> ports = Stream.generate(FreePorts::next).limit(8).toList();
    String endpoint = "http://127.0.0.1:" + ports.get(0);
    Process server = start(ports);
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      InProcessCli cli =
          source
              .cli
              .with("AWS_ENDPOINT_URL", endpoint)
              .with("AWS_ACCESS_KEY_ID", "access")
              .with("AWS_SECRET_ACCESS_KEY", "the secret");
      source.addItems(1, 200);
      createBucket(endpoint);
      String target = "s3://backups/site=1/node";

      JsonNode first = cli.run("backup create " + target).json();
      source.addItems(201, 201);
      JsonNode second =
          cli.run("backup create --keep 1 --include-keys --rootdir node " + target).json();
      cli.run("backup restore --rootdir new " + target).ok();

      assertThat(second.get("addedBytes").asLong()).isLessThan(first.get("bytes").asLong() / 4);
      assertThat(cli.run("backup list " + target).json().findValuesAsText("backup"))
          .containsExactly("2");
      assertThat(ask(source.start("new"), "{_count(Item:{})}")).contains(":201}");
      assertThat(cli.run("backup create s3://missing").error()).contains("NoSuchBucket");
      assertThat(cli.with("AWS_SECRET_ACCESS_KEY", "wrong").run("backup list " + target).error())
          .contains("403 SignatureDoesNotMatch");
      assertThat(cli.with("AWS_ACCESS_KEY_ID", "").run("backup list " + target).error())
          .contains("needs AWS_ACCESS_KEY_ID");
      server.destroyForcibly().waitFor();
      assertThat(cli.run("backup list " + target).error()).contains("is unreachable");
    } finally {
      server.destroyForcibly().waitFor();
    }
  }

  private Process start(List<Integer> ports) throws IOException {
    Path data = Files.createDirectory(folder.resolve("s3"));
    List<String> command =
        new ArrayList<>(
            List.of(
                WEED.toString(),
                "server",
                "-dir=" + data,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=16",
                "-volume.max=30",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.port.iceberg=0",
                "-s3.config=" + Files.writeString(data.resolve("s3.json"), IDENTITIES)));
    Iterator<Integer> port = ports.iterator();
    for (String part : List.of("s3", "master", "volume", "filer")) {
      command.add("-" + part + ".port=" + port.next());
      command.add("-" + part + ".port.grpc=" + port.next());
    }
    return new ProcessBuilder(command)
        .directory(data.toFile())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("s3.log").toFile())
        .start();
  }

  /** Creates the bucket, and waits until the server can store objects. */
  private static void createBucket(String endpoint) {
    Client client =
        Client.s3()
            .region("us-east-1")
            .accessKey("access")
            .secretKey("the secret")
            .baseUrlFactory((service, region) -> endpoint + "/")
            .retryMaxAttempts(1)
            .build();
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(
            () -> {
              client.path("backups").method(HttpMethod.PUT).response();
              return client
                  .path("backups/probe")
                  .method(HttpMethod.PUT)
                  .requestBody(new byte[10_000])
                  .response()
                  .isOk();
            });
  }
}
