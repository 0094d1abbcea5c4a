package io.defradb.node.backup;

import static io.defradb.node.testing.BackedUpNode.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.defradb.cli.InProcessCli;
import io.defradb.node.testing.BackedUpNode;
import io.defradb.node.testing.Nginx;
import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Backups in a real S3 server, SeaweedFS, which {@code .ci/install} installs. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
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

  private Process server;
  private String endpoint;
  private Client client;

  @BeforeAll
  void startServer(@TempDir Path data) throws IOException {
    assumeTrue(Files.isExecutable(WEED), "SeaweedFS is not installed: run .ci/install");
    List<Integer> ports = Stream.generate(FreePorts::next).limit(8).toList();
    endpoint = "http://127.0.0.1:" + ports.get(0);
    server = start(data, ports);
    client =
        Client.s3()
            .region("us-east-1")
            .accessKey("access")
            .secretKey("the secret")
            .baseUrlFactory((service, region) -> endpoint + "/")
            .retryMaxAttempts(1)
            .build();
  }

  @AfterAll
  void stopServer() throws InterruptedException {
    if (server != null) {
      server.destroyForcibly().waitFor();
    }
  }

  private InProcessCli cli(BackedUpNode source) {
    return source
        .cli
        .with("AWS_ENDPOINT_URL", endpoint)
        .with("AWS_ACCESS_KEY_ID", "access")
        .with("AWS_SECRET_ACCESS_KEY", "the secret");
  }

  @Test
  void givenABucket_thenBackupsAreAddedDeletedAndRestored() throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      InProcessCli cli = cli(source);
      source.addItems(1, 200);
      createBucket("backups", false);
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
      assertThat(
              cli.with("AWS_ENDPOINT_URL", "http://127.0.0.1:" + FreePorts.next())
                  .run("backup list " + target)
                  .error())
          .contains("is unreachable");
    }
  }

  @Test
  void givenVersioning_whenABackupIsDeleted_thenNoVersionOfItsFilesStays() throws Exception {
    createBucket("versioned", false);
    configure("versioned", "versioning", "VersioningConfiguration", "<Status>Enabled</Status>");

    assertThat(replaceBackup("versioned").json().get("deleted")).hasToString("[1]");

    XmlElement versions = client.path("versioned").query("versions", "").responseAsXml();
    assertThat(versions.childrenWithName("DeleteMarker")).isEmpty();
    assertThat(versions.childrenWithName("Version"))
        .extracting(it -> it.content("Key"))
        .anyMatch(key -> key.contains("backups/00000002"))
        .noneMatch(key -> key.contains("backups/00000001"));
  }

  @Test
  void givenObjectLock_thenALockedBackupStaysWithAWarning() throws Exception {
    createBucket("locked", true);
    configure(
        "locked",
        "object-lock",
        "ObjectLockConfiguration",
        "<ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>");

    InProcessCli.Ran second = replaceBackup("locked");

    assertThat(second.json().get("deleted")).isEmpty();
    assertThat(second.err()).contains("keeps backups that should be deleted");
  }

  @Test
  void givenALifecycleRule_thenNoBackupReliesOnOlderObjects() throws Exception {
    createBucket("expiring", false);
    configure(
        "expiring",
        "lifecycle",
        "LifecycleConfiguration",
        "<Rule><ID>month</ID><Status>Enabled</Status><Filter><Prefix>node/</Prefix></Filter><Expiration><Days>30</Days></Expiration></Rule>");

    InProcessCli.Ran second = replaceBackup("expiring");

    assertThat(second.json().get("addedBytes").asLong())
        .isGreaterThan(second.json().get("bytes").asLong());
    assertThat(second.err()).contains("lifecycle rule");
  }

  @Test
  void givenAPrivateAuthority_thenItsBundleMakesTheServerReachable() throws Exception {
    createBucket("private", false);
    try (var source = new BackedUpNode(folder, "type Item { n: Int }");
        var proxy = new Nginx(folder.resolve("proxy"), endpoint, "")) {
      InProcessCli cli = cli(source).with("AWS_ENDPOINT_URL", proxy.secureUrl);

      assertThat(cli.run("backup create s3://private").error()).contains("AWS_CA_BUNDLE");
      cli.with("AWS_CA_BUNDLE", proxy.authorityFile.toString())
          .run("backup create s3://private")
          .ok();
    }
  }

  /** Makes two backups, the second with {@code --keep 1}, and verifies the second. */
  private InProcessCli.Ran replaceBackup(String bucket) throws Exception {
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      String target = "--rootdir node s3://" + bucket + "/node";
      source.addItems(1, 200);
      cli(source).run("backup create " + target).ok();
      source.addItems(201, 201);
      InProcessCli.Ran second = cli(source).run("backup create --keep 1 " + target).ok();
      cli(source).run("backup verify " + target).ok();
      return second;
    }
  }

  private void configure(String bucket, String setting, String element, String content) {
    client
        .path(bucket)
        .query(setting, "")
        .method(HttpMethod.PUT)
        .header("Content-Type", "application/xml")
        .requestBody(
            "<%s xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\">%s</%s>"
                .formatted(element, content, element))
        .execute();
  }

  private static Process start(Path data, List<Integer> ports) throws IOException {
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
                "-volume.max=100",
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
        .redirectOutput(data.resolve("s3.log").toFile())
        .start();
  }

  /** Creates the bucket, and waits until the server can store objects. */
  private void createBucket(String name, boolean hasLocks) {
    await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() -> {
          client
              .path(name)
              .header("x-amz-bucket-object-lock-enabled", String.valueOf(hasLocks))
              .method(HttpMethod.PUT)
              .response();
          return client
              .path(name + "/probe")
              .method(HttpMethod.PUT)
              .requestBody(new byte[10_000])
              .response()
              .isOk();
        });
  }

  @Test
  void givenAHiddenBackup_thenItIsNamedItsNumberIsNotReusedAndNoChunkIsStoredTwice()
      throws Exception {
    createBucket("hidden", false);
    configure("hidden", "versioning", "VersioningConfiguration", "<Status>Enabled</Status>");
    try (var source = new BackedUpNode(folder, "type Item { n: Int }")) {
      String create = "backup create --rootdir node s3://hidden/node";
      cli(source).run(create).ok();
      String manifest =
          client
              .path("hidden")
              .query("prefix", "node/backups/")
              .responseAsXml()
              .content("Contents", "Key");
      client.path("hidden", manifest).method(HttpMethod.DELETE).execute();

      InProcessCli.Ran second = cli(source).run(create).ok();

      assertThat(second.err()).contains("behind delete markers");
      assertThat(second.json().get("backup").asInt()).isEqualTo(2);
      assertThat(
              client
                  .path("hidden")
                  .query("versions", "")
                  .responseAsXml()
                  .childrenWithName("Version"))
          .extracting(it -> it.content("Key"))
          .doesNotHaveDuplicates();
    }
  }
}
