package io.defradb.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.crypto.KeyType;
import io.defradb.node.DefraNode;
import io.defradb.node.NodeConfig;
import io.defradb.testing.FreePorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Two nodes in this process that exchange only the commits that a test chooses. */
final class HubPair implements AutoCloseable {
  final HubGroup group;
  private final List<DefraNode> nodes = new ArrayList<>();

  HubPair(Path folder) throws InterruptedException {
    List<URI> urls = new ArrayList<>();
    for (String name : List.of("a", "b")) {
      int port = FreePorts.next();
      Path root = folder.resolve(name);
      nodes.add(
          DefraNode.start(
              new NodeConfig(
                  root,
                  new NodeConfig.Api("127.0.0.1", port, List.of(), null, false),
                  new NodeConfig.Store(true, root.resolve("data"), false, NodeConfig.Durability.OS),
                  new NodeConfig.Keys(null, false, KeyType.SECP256K1),
                  new NodeConfig.Net(
                      true,
                      List.of("/ip4/127.0.0.1/tcp/0"),
                      List.of(),
                      false,
                      false,
                      false,
                      List.of(Duration.ofSeconds(1))),
                  new NodeConfig.Acp(false, "none", null),
                  5,
                  true,
                  null)));
      urls.add(URI.create("http://127.0.0.1:" + port));
    }
    group =
        new HubGroup(
            new NodeConnectionConfig(
                urls,
                Duration.ofMinutes(1),
                Optional.empty(),
                Duration.ofMinutes(1),
                Optional.empty()));
    assertThat(group.probeAll()).hasSize(2);
  }

  Hub hub(int index) {
    return group.all().get(index);
  }

  JsonNode post(int hub, String path, String json) throws InterruptedException {
    return hub(hub)
        .client()
        .call("POST", path, json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  JsonNode changes(int hub, String collection, long since, int limit) throws InterruptedException {
    return hub(hub)
        .client()
        .call(
            "GET",
            "/changes?include=after&fold=document&collections="
                + collection
                + "&since="
                + since
                + "&limit="
                + limit,
            null);
  }

  /** Gives the other hub those commits of a hub that {@code isChosen}, with their histories. */
  void replicate(int from, String collection, BooleanSupplier isChosen)
      throws InterruptedException {
    Map<String, Set<String>> heads = new TreeMap<>();
    for (JsonNode entry :
        hub(from)
            .client()
            .call("GET", "/changes?limit=10000&collections=" + collection, null)
            .path("results")) {
      if (isChosen.getAsBoolean()) {
        Set<String> own =
            heads.computeIfAbsent(entry.path("docID").asText(), any -> new TreeSet<>());
        entry.path("heads").forEach(parent -> own.remove(parent.asText()));
        own.add(entry.path("cid").asText());
      }
    }
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("Collection", collection);
    body.set("Info", hub(from).client().call("GET", "/p2p/info", null));
    ArrayNode documents = body.putArray("Documents");
    heads.forEach((docId, cids) ->
        cids.forEach(documents.addObject().put("DocID", docId).putArray("Heads")::add));
    if (!heads.isEmpty()) {
      assertThat(post(1 - from, "/p2p/documents/fetch", body.toString()).findValuesAsText("Error"))
          .allMatch(String::isEmpty);
    }
  }

  @Override
  public void close() {
    nodes.forEach(DefraNode::close);
  }
}
