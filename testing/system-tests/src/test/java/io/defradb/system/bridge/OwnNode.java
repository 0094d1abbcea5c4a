package io.defradb.system.bridge;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.ClientSettings;
import io.defradb.client.NodeClient;
import io.defradb.quickstart.server.LocalNode;
import io.defradb.quickstart.server.ManagedProcess;
import io.defradb.quickstart.server.ServerSettings;
import io.defradb.quickstart.server.Servers;
import io.defradb.testing.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A node that is used by one test only, in addition to the shared one. */
final class OwnNode implements AutoCloseable {
  private static final Duration START_WAIT = Duration.ofMinutes(3);

  final String url;
  final NodeClient client;
  private final ManagedProcess process;
  private final Path identity;

  private OwnNode(String url, NodeClient client, ManagedProcess process, Path identity) {
    this.url = url;
    this.client = client;
    this.process = process;
    this.identity = identity;
  }

  /** Starts a node that other nodes can reach. {@code flags} are those of {@code defradb start}. */
  static OwnNode start(TestCluster testCluster, String... flags) throws Exception {
    LocalNode place = place();
    var client = new NodeClient(ClientSettings.anonymous(place.url()));
    return start(testCluster, place, place.url(), client, flags);
  }

  static LocalNode place() throws Exception {
    return new LocalNode(TestCluster.fresh("own"), FreePorts.next(), FreePorts.next());
  }

  /** Starts a node. {@code client} configures the test's own client. */
  static OwnNode start(
      TestCluster testCluster, LocalNode place, String url, NodeClient client, String... flags)
      throws Exception {
    ServerSettings shared = testCluster.settings;
    ManagedProcess process = new Servers(shared).node(place, true, flags);
    process.start(START_WAIT, client::isHealthy);
    return new OwnNode(url, client, process, shared.folder().resolve(place.name() + ".pid"));
  }

  /** Configures replication of a collection to another node, including existing documents. */
  void replicateTo(OwnNode other, String collection) throws InterruptedException {
    String info = other.client.call("GET", "/p2p/info", null).toString();
    String body = "{\"Info\":" + info + ",\"Collections\":[\"" + collection + "\"]}";
    post("/p2p/replicators", body);
  }

  /** Creates a fleet from its file, and returns the token with which another hub joins. */
  String createFleet(String yaml, String otherHub) throws InterruptedException {
    post("/fleet/apply", yaml);
    String invitation = "{\"name\":\"" + otherHub + "\",\"role\":\"hub\"}";
    return post("/fleet/invite", invitation).path("token").asText();
  }

  JsonNode post(String path, String body) throws InterruptedException {
    return client.call("POST", path, body.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the given fields of a collection's documents. */
  JsonNode documents(String collection, String fields) throws InterruptedException {
    return TestCluster.documents(client, collection, fields);
  }

  /** Suspends the process, so that it neither responds nor ends. */
  void freeze() throws Exception {
    signal("-STOP");
  }

  void thaw() throws Exception {
    signal("-CONT");
  }

  private void signal(String signal) throws Exception {
    String pid = Files.readString(identity).strip().split(" ")[0];
    int status = new ProcessBuilder("kill", signal, pid).start().waitFor();
    if (status != 0) {
      throw new IllegalStateException("kill " + signal + " " + pid + " answered " + status);
    }
  }

  void kill() throws InterruptedException {
    process.kill();
  }

  void stop() {
    process.close();
  }

  void startAgain() throws Exception {
    process.start(START_WAIT, client::isHealthy);
  }

  @Override
  public void close() {
    process.close();
  }
}
