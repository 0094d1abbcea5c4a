package io.defradb.node.store;

import static io.defradb.node.testing.TestNodes.sendRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.node.DefraNode;
import io.defradb.node.FeedRenewal;
import io.defradb.node.NodeConfig;
import io.defradb.node.testing.TestNodes;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An encrypted node whose files are damaged. */
class DamagedStoreTest {
  @TempDir Path folder;

  private static List<Path> files(Path root, String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  private static void fill(DefraNode node, int count) throws Exception {
    sendRequest(node, "POST", "/api/v0/schema", "type T { n: Int text: String }");
    String documents =
        IntStream.range(0, count)
            .mapToObj(i -> "{\"n\":" + i + ",\"text\":\"" + "x".repeat(2000) + "\"}")
            .collect(Collectors.joining(",", "[", "]"));
    assertThat(sendRequest(node, "POST", "/api/v0/collections/T", documents).body()).isEmpty();
  }

  private static String feedId(DefraNode node) throws Exception {
    String info = sendRequest(node, "GET", "/api/v0/changes/info", "").body();
    return new ObjectMapper().readTree(info).get("feedId").asText();
  }

  @Test
  void givenADamagedTable_whenItIsRead_thenStatusHealthAndMetricsShowIt() throws Exception {
    NodeConfig config = TestNodes.onDisk(folder.resolve("node"));
    try (DefraNode node = DefraNode.start(config)) {
      fill(node, 100);
    }
    for (Path table : files(folder, ".sst")) {
      byte[] bytes = Files.readAllBytes(table);
      if (bytes.length > 150_000
          && new String(bytes, StandardCharsets.ISO_8859_1).contains("state")) {
        bytes[bytes.length / 2] ^= 1;
        Files.write(table, bytes);
      }
    }

    try (DefraNode node = DefraNode.start(config)) {
      assertThat(sendRequest(node, "GET", "/health-check", "").statusCode()).isEqualTo(200);
      String export = "{\"filepath\":\"" + folder.resolve("all.json") + "\"}";
      for (HttpResponse<String> response :
          List.of(
              sendRequest(node, "POST", "/api/v0/graphql", "{\"query\":\"{T{n}}\"}"),
              sendRequest(node, "POST", "/api/v0/backup/export", export),
              sendRequest(
                  node,
                  "DELETE",
                  "/api/v0/collections/T",
                  "{\"filter\":\"{_docID: {_ne: null}}\"}"))) {
        assertThat(response.body()).contains("store is corrupt", ".sst", "\"code\":\"CORRUPT\"");
        assertThat(response.statusCode()).isEqualTo(500);
      }

      HttpResponse<String> health =
          sendRequest(node, "GET", "/health-check?allow_full_disk=true", "");
      assertThat(health.statusCode()).isEqualTo(503);
      assertThat(health.body()).contains("CORRUPT").doesNotContain(".sst");
      assertThat(sendRequest(node, "GET", "/metrics", "").body())
          .contains("defradb_store_error{reason=\"corrupt\"} 1.0");
    }
  }

  @Test
  void givenLostWrites_whenTheLossIsAccepted_thenTheNodeStartsWithANewFeed() throws Exception {
    Path root = folder.resolve("node");
    NodeConfig config = TestNodes.onDisk(root);
    Path mark = config.store().directory().resolve("ACKNOWLEDGED");
    String feedId;
    try (DefraNode node = DefraNode.start(config)) {
      fill(node, 1);
      feedId = feedId(node);
    }
    Path earlier = folder.resolve("earlier");
    for (Path file : files(root, "")) {
      Files.copy(file, earlier.resolve(root.relativize(file)));
    }
    try (DefraNode node = DefraNode.start(config)) {
      sendRequest(node, "POST", "/api/v0/collections/T", "{\"n\":1}");
    }
    // The earlier files with the later mark are a store that has lost its last log.
    Files.write(earlier.resolve(root.relativize(mark)), Files.readAllBytes(mark));
    NodeConfig damaged = TestNodes.onDisk(earlier);

    assertThatThrownBy(() -> DefraNode.start(damaged)).hasMessageContaining("--accept-loss");
    assertThatThrownBy(() -> FeedRenewal.run(damaged)).hasMessageContaining("--accept-loss");
    assertThat(FeedRenewal.run(damaged, true)).isTrue();
    assertThat(damaged.store().directory().resolve("LOST")).exists();

    try (DefraNode node = DefraNode.start(damaged)) {
      assertThat(feedId(node)).isNotEqualTo(feedId);
      assertThat(damaged.store().directory().resolve("LOST")).as("not recorded").doesNotExist();
      assertThat(TestNodes.graphql(node, "{T{n}}")).contains("[{\"n\":0}]");
    }
  }
}
