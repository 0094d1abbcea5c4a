package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** SeaweedFS on loopback ports, as an S3 server and an Iceberg REST catalog. */
public final class SeaweedServer implements AutoCloseable {
  static final Path PROGRAM =
      Path.of(
          System.getProperty(
              "seaweedfs", System.getProperty("user.home") + "/.cache/defradb/seaweedfs/bin/weed"));
  static final String KEY = "lake";
  static final String SECRET = "the-secret";
  private static final String IDENTITIES =
      """
      {"identities":[{"name":"lake","actions":["Admin","Read","Write","List"],
        "credentials":[{"accessKey":"%s","secretKey":"%s"}]}]}
      """;

  private final int port = FreePorts.consecutive(9);
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Process process;

  /** Starts the server without waiting for it. */
  public SeaweedServer(Path folder) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                PROGRAM.toString(),
                "server",
                "-dir=" + folder,
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.peers=none",
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=64",
                "-volume.max=40",
                "-volume.minFreeSpace=0",
                "-s3",
                "-s3.port.iceberg=" + (port + 8),
                "-s3.config="
                    + Files.writeString(
                        folder.resolve("s3.json"), IDENTITIES.formatted(KEY, SECRET))));
    int next = port;
    for (String part : List.of("s3", "master", "volume", "filer")) {
      command.add("-" + part + ".port=" + next++);
      command.add("-" + part + ".port.grpc=" + next++);
    }
    process =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
  }

  String s3Address() {
    return "http://127.0.0.1:" + port;
  }

  String catalogAddress() {
    return "http://127.0.0.1:" + (port + 8);
  }

  /** Creates a plain bucket and a bucket of the catalog, once the server can store objects. */
  public void createBuckets(String plain, String ofCatalog) throws Exception {
    await()
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptions()
        .until(() -> {
          put("s3", "/" + plain, "");
          return put("s3", "/" + plain + "/probe", "x".repeat(10_000)) == 200;
        });
    assertThat(put("s3tables", "/buckets", "{\"name\":\"" + ofCatalog + "\"}")).isEqualTo(200);
  }

  private int put(String service, String path, String body) throws Exception {
    URI uri = URI.create(s3Address() + path);
    SdkHttpRequest signed =
        AwsV4HttpSigner.create()
            .sign(request ->
                request
                    .identity(AwsCredentialsIdentity.create(KEY, SECRET))
                    .request(SdkHttpRequest.builder().method(SdkHttpMethod.PUT).uri(uri).build())
                    .payload(ContentStreamProvider.fromUtf8String(body))
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"))
            .request();
    HttpRequest.Builder request =
        HttpRequest.newBuilder(uri)
            .timeout(Duration.ofSeconds(30))
            .PUT(HttpRequest.BodyPublishers.ofString(body));
    signed.forEachHeader((name, values) -> {
      if (!name.equalsIgnoreCase("Host")) {
        request.header(name, values.get(0));
      }
    });
    return http.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
