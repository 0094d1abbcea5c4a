package io.defradb.node.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.libp2p.testing.HomeNetworks;
import io.defradb.libp2p.testing.MappingRouter;
import io.defradb.libp2p.testing.PeerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes behind routers that translate addresses, in network namespaces of this machine. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
class HomeNetworkReplicationTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  @TempDir Path root;

  private String[] options(String name, String... more) {
    String folder = root.resolve(name).toString();
    return Stream.concat(
            Stream.of("--rootdir", folder, "--p2paddr", "/ip4/0.0.0.0/tcp/9171"), Stream.of(more))
        .toArray(String[]::new);
  }

  private static JsonNode get(PeerProcess node, String path) throws IOException {
    return new ObjectMapper().readTree(node.call("GET /p2p/" + path));
  }

  private static void create(PeerProcess node, String text) throws IOException {
    String mutation = "mutation { create_Note(input: {text: \\\"" + text + "\\\"}) { text } }";
    assertThat(node.call("POST /graphql {\"query\": \"" + mutation + "\"}")).contains(text);
  }

  private static void awaitNote(PeerProcess node, String text) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(node.call("POST /graphql {\"query\": \"{ Note { text } }\"}"))
                .contains(text));
  }

  /** Waits until all connections between two nodes are direct. */
  private static void awaitDirect(PeerProcess one, PeerProcess other) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() ->
            assertThat(get(one, "reach").get("Connections"))
                .filteredOn(open -> open.get("ID").asText().equals(other.id()))
                .isNotEmpty()
                .noneMatch(open -> open.get("Relayed").asBoolean()));
  }

  /** Sets a replicator to the target's address once it announces it, and waits for a note. */
  private static void replicateTo(PeerProcess source, PeerProcess target, String address)
      throws IOException {
    source.call("POST /schema type Note { text: String }");
    target.call("POST /schema type Note { text: String }");
    await()
        .atMost(PATIENCE)
        .untilAsserted(
            () -> assertThat(get(target, "info").get("Addrs").toString()).contains(address));
    target.call(
        "POST /p2p/admissions {\"peer\": \"" + source.id() + "\", \"collections\": [\"Note\"]}");
    String info = "{\"ID\": \"" + target.id() + "\", \"Addrs\": [\"" + address + "\"]}";
    source.call("POST /p2p/replicators {\"Info\": " + info + ", \"Collections\": [\"Note\"]}");
    create(source, "first");
    awaitNote(target, "first");
  }

  @Test
  void givenRoutersWithUnpredictablePorts_whenNodesReplicate_thenTheyStayRelayedAndSaySo()
      throws Exception {
    try (var networks = new HomeNetworks(true);
        PeerProcess relay =
            networks.publicProgram(DirectedNode.class, options("relay", "--relay-service"))) {
      String address = "/ip4/" + HomeNetworks.PUBLIC_IP + "/tcp/9171/p2p/" + relay.id();
      try (PeerProcess source = networks.homeProgram(1, DirectedNode.class, options("one"));
          PeerProcess target =
              networks.homeProgram(2, DirectedNode.class, options("two", "--relay", address))) {
        replicateTo(source, target, address + "/p2p-circuit");
        awaitReachNote(target, "1 peer stayed relayed");
        create(source, "second");
        awaitNote(target, "second");
      }
    }
  }

  private static void awaitReachNote(PeerProcess node, String text) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(get(node, "reach").get("Notes").toString()).contains(text));
  }

  @Test
  void givenPortMapping_whenTheRouterSupportsIt_thenAnotherHomeReplicatesWithoutARelay()
      throws Exception {
    try (var networks = new HomeNetworks(true);
        var router = new MappingRouter(networks, root, "");
        PeerProcess target =
            networks.homeProgram(1, DirectedNode.class, options("one", "--port-mapping"));
        PeerProcess source =
            networks.homeProgram(2, DirectedNode.class, options("two", "--port-mapping"))) {
      String mapped = "/ip4/" + router.externalIp() + "/tcp/9171";
      awaitReachNote(target, "The router forwards " + mapped + " to this node.");
      awaitReachNote(source, "no router in the local network responds to UPnP or NAT-PMP");

      replicateTo(source, target, mapped);

      awaitDirect(source, target);
    }
  }

  @Test
  void givenAReplicatorBetweenTwoHomes_whenARouterGetsAnotherAddress_thenItContinuesDirectly()
      throws Exception {
    try (var networks = new HomeNetworks(false);
        PeerProcess relay =
            networks.publicProgram(DirectedNode.class, options("relay", "--relay-service"))) {
      String address = "/ip4/" + HomeNetworks.PUBLIC_IP + "/tcp/9171/p2p/" + relay.id();
      try (PeerProcess source =
              networks.homeProgram(1, DirectedNode.class, options("one", "--relay", address));
          PeerProcess target =
              networks.homeProgram(2, DirectedNode.class, options("two", "--relay", address))) {
        replicateTo(source, target, address + "/p2p-circuit");
        awaitDirect(source, target);

        networks.changeAddress(1);
        create(source, "second");
        awaitNote(target, "second");
        awaitDirect(source, target);

        networks.changeAddress(2);
        create(source, "third");
        awaitNote(target, "third");
        awaitDirect(source, target);
      }
    }
  }
}
