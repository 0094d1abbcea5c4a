package io.defradb.node.peers;

import static java.net.http.HttpRequest.BodyPublishers.ofString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replicates histories that are larger than the heap, between nodes in their own processes. */
@Tag("long")
class SmallHeapReplicationTest {
  private static final Pattern API = Pattern.compile("GraphQL endpoint at (\\S+)/graphql");
  private static final Pattern DOC_ID = Pattern.compile("(bae-[0-9a-f-]+)");

  /** The indexes of the jars on the tests' class path would take a part of a small heap. */
  private static final Path LAUNCHER =
      Path.of(System.getProperty("defradb.home", ".."), "bin", "defradb");

  private static final Duration LIMIT = Duration.ofMinutes(5);

  @TempDir Path folder;
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  /** Starts a node with the type, and returns the address of its API. */
  private String start(String name, String heap) throws Exception {
    var command = new ArrayList<String>();
    command.addAll(List.of(LAUNCHER.toString(), "start", "--url", "127.0.0.1:0"));
    command.addAll(List.of("--rootdir", folder.resolve(name).toString(), "--durability", "os"));
    command.addAll(List.of("--p2paddr", "/ip4/127.0.0.1/tcp/0", "--no-mdns"));
    command.addAll(List.of("--no-keyring", "--no-signing", "--no-log-color"));
    Path log = folder.resolve(name + ".log");
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("DEFRADB_HEAP", heap);
    builder.environment().remove("DEFRADB_JAVA_OPTS"); // only optimized code hashes fast
    processes.add(builder.start());
    await()
        .atMost(LIMIT)
        .failFast(this::hasEnded)
        .until(() -> API.matcher(Files.readString(log)).find());
    String api = first(API, Files.readString(log));
    send("POST", api + "/schema", "type Page { no: Int saves: Int body: String }");
    return api;
  }

  private static String first(Pattern pattern, String text) {
    Matcher matcher = pattern.matcher(text);
    assertThat(matcher.find()).as(text).isTrue();
    return matcher.group(1);
  }

  private boolean hasEnded() {
    return !processes.stream().allMatch(Process::isAlive);
  }

  private String send(String method, String url, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url))
            .timeout(LIMIT)
            .method(method, ofString(body))
            .build();
    HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }

  private String graphql(String api, String query) throws Exception {
    return send("POST", api + "/graphql", "{\"query\":\"" + query + "\"}");
  }

  private String create(String api, int no) throws Exception {
    return first(DOC_ID, graphql(api, "mutation{create_Page(input:{no:" + no + "}){_docID}}"));
  }

  private void replicate(String sender, int pages, int saves) throws Exception {
    String receiver = start("receiver", "32m");
    String info = send("GET", receiver + "/p2p/info", "");
    send("POST", sender + "/p2p/replicators", "{\"Info\":" + info + ",\"Collections\":[\"Page\"]}");
    String query = "{_count(Page:{filter:{saves:{_eq:" + saves + "}}})}";
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofSeconds(1))
        .failFast("a node has run out of memory", this::hasEnded)
        .until(() -> graphql(receiver, query).contains("\"_count\":" + pages + "}"));
  }

  @Test
  void givenManySavesOfLargePages_whenADeviceReceivesThem_thenAllArrive() throws Exception {
    String sender = start("sender", "64m");
    byte[] random = new byte[400_000];
    new Random(1).nextBytes(random);
    String text = Base64.getEncoder().encodeToString(random);
    for (int no = 0; no < 8; no++) {
      String page = sender + "/collections/Page/" + create(sender, no);
      for (int save = 1; save <= 20; save++) {
        send("PATCH", page, "{\"saves\":" + save + ",\"body\":\"" + save + text + "\"}");
      }
    }
    replicate(sender, 8, 20);
  }

  @Test
  void givenTwentyThousandUpdatesOfOneDocument_whenADeviceReceivesThem_thenAllArrive()
      throws Exception {
    String sender = start("sender", "32m");
    String docId = create(sender, 1);
    for (int save = 1; save <= 20_000; ) {
      var updates = new StringBuilder("mutation{");
      int count = save <= 10_000 ? 100 : 20; // the parser caches only short requests
      for (int i = 0; i < count; i++, save++) {
        updates.append(
            "u%d:update_Page(docID:\\\"%s\\\",input:{saves:%d,no:%d,body:\\\"%d\\\"}){no}"
                .formatted(i, docId, save, -save, save));
      }
      assertThat(graphql(sender, updates + "}")).doesNotContain("errors");
    }
    replicate(sender, 1, 20_000);
  }
}
