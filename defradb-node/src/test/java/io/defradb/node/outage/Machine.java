package io.defradb.node.outage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.InProcessCli;
import io.defradb.cli.Main;
import io.defradb.file.FileTrees;
import io.defradb.node.testing.TestNodes;
import io.defradb.testing.FreePorts;
import io.defradb.testing.JavaCommand;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A node process on a disk of its own. Its log and its backups are outside that disk. */
final class Machine implements AutoCloseable {
  private static final Duration WAIT = Duration.ofMinutes(3);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final Map<String, String> SECRETS =
      Map.of(
          "DEFRA_KEYRING_SECRET",
          TestNodes.SECRET,
          "DEFRA_BACKUP_PASSPHRASE",
          "a long passphrase for backups");

  /** Files that the system may write ahead of the write-ahead log. */
  private static final List<String> FILES =
      List.of("data/ACKNOWLEDGED", "data/METADATA", "data/LOG", "audit.jsonl", "data");

  final String name;
  final String host = "127.0.0.1:" + FreePorts.next();
  final int peerPort = FreePorts.next();

  /** The label of a device; empty for a hub. */
  final String site;

  private final Path folder;
  private final LoopDisk disk;
  private final Path root;
  private final Map<Integer, Instant> cutByRun = new ConcurrentHashMap<>();
  private volatile int run;
  private volatile @Nullable Process process;

  /** Frees the loop device of a test that is aborted. */
  private final Thread cleanup = new Thread(this::release);

  Machine(Path parent, String name, String site) throws IOException, InterruptedException {
    this.name = name;
    this.site = site;
    this.folder = parent.resolve(name);
    this.disk = new LoopDisk(folder);
    this.root = disk.folder().resolve("node");
    Runtime.getRuntime().addShutdownHook(cleanup);
  }

  /** Starts the process without waiting for it. */
  void launch(String... flags) throws IOException {
    List<String> words = JavaCommand.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
    words.addAll(List.of("-Xmx256m", "-cp", System.getProperty("java.class.path")));
    words.addAll(List.of(Main.class.getName(), "start", "--rootdir", root.toString()));
    words.addAll(List.of("--url", host, "--p2paddr", "/ip4/127.0.0.1/tcp/" + peerPort));
    words.addAll(List.of("--no-mdns", "--no-log-color", "--audit-log", "audit.jsonl"));
    words.addAll(List.of(flags));
    var builder = new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().putAll(SECRETS);
    run++;
    process = builder.redirectOutput(Redirect.appendTo(log().toFile())).start();
  }

  private Path log() {
    return folder.resolve("log");
  }

  /** Waits until a query succeeds. Fails if the process exits instead. */
  void awaitQuery(String query) throws IOException {
    await(name + " responds to " + query)
        .atMost(WAIT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !process().isAlive() || graphql(query).isObject());
    assertThat(process().isAlive()).as("%s runs:%n%s", name, Files.readString(log())).isTrue();
  }

  private Process process() {
    return Objects.requireNonNull(process);
  }

  /** Returns the number of starts so far. */
  int run() {
    return run;
  }

  /** Returns when a power cut ended a run; empty if none did. */
  Optional<Instant> cutOf(int earlierRun) {
    return Optional.ofNullable(cutByRun.get(earlierRun));
  }

  void kill() {
    process().destroyForcibly().onExit().join();
  }

  /** Cuts the power after a random subset of the small files has reached the disk. */
  void cutPower(Random random) throws IOException, InterruptedException {
    List<Path> written =
        FILES.stream().filter(file -> random.nextBoolean()).map(root::resolve).toList();
    cutByRun.put(run, disk.cutPower(process().pid(), written));
    kill();
    disk.restorePower();
  }

  void backUp() {
    cli("backup create backups --include-keys --url " + host).ok();
  }

  /** Replaces the folder of the killed node by its newest backup. */
  void restore() throws IOException {
    FileTrees.delete(root);
    cli("backup restore backups").ok();
  }

  InProcessCli.Ran cli(String words) {
    return new InProcessCli(folder, SECRETS).run(words + " --rootdir " + root);
  }

  /** Returns the data of a response. {@code '} stands for a quote. */
  JsonNode graphql(String request) throws IOException, InterruptedException {
    String body = JSON.writeValueAsString(Map.of("query", request.replace('\'', '"')));
    JsonNode response = send("POST", "/graphql", body);
    if (!response.path("errors").isEmpty()) {
      throw new IOException(name + ": " + response);
    }
    return response.get("data");
  }

  /** Returns a response with status 200, and throws any other. */
  JsonNode send(String method, String path, String body) throws IOException, InterruptedException {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create("http://" + host + "/api/v0" + path))
                .timeout(WAIT)
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(name + ": " + response.statusCode() + " " + response.body());
    }
    return JSON.readTree(response.body());
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(cleanup);
    release();
  }

  private void release() {
    if (process != null) {
      kill();
    }
    disk.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
