package io.defradb.replication.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.GossipSettings;
import io.defradb.libp2p.protocol.gossipsub.GossipSub;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CommitTopicsTest {
  private static final String COLLECTION = "users";

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final PeerId reference = hosts.host("reference-id", "reference").id();
  private final List<String> received = new ArrayList<>();

  private final class Node {
    final NetworkHost host;
    final CommitTopics topics;

    Node(String name, String subnet) {
      host = hosts.host(name);
      Identify.serve(host, MemoryHosts.key(name), "test", () -> Instant.EPOCH);
      var pubSub =
          new GossipSub(host, MemoryHosts.key(name), 1, new Random(1), GossipSettings.DEFAULT);
      topics =
          new CommitTopics(
              new RequestReplyTopics(pubSub, host.id(), Runnable::run),
              subnet,
              peer -> !peer.equals(reference));
      topics.join(
          COLLECTION,
          message -> {
            received.add(name);
            return CompletableFuture.completedFuture(Bytes.EMPTY);
          });
    }

    void publish() {
      received.clear();
      topics.publish(COLLECTION, Bytes.utf8("commit"), peer -> true);
      hosts.network().schedule().runFor(Duration.ofSeconds(3));
    }
  }

  @Test
  void givenSubnets_whenACommitIsAnnounced_thenItsSubnetAndOtherImplementationsReceiveIt() {
    Node writer = new Node("writer", "north");
    Node neighbour = new Node("neighbour", "north");
    Node distant = new Node("distant", "south");
    Node common = new Node("common", "");
    Node other = new Node("reference", "");
    for (Node node : List.of(neighbour, distant, common, other)) {
      hosts.await(writer.host.connect(MemoryHosts.addresses(node.host)));
    }
    hosts.network().schedule().runFor(Duration.ofSeconds(3));

    writer.publish();
    assertThat(received).containsExactlyInAnyOrder("neighbour", "reference");
    common.publish();
    assertThat(received).isEmpty();
  }

  @Test
  void givenANewPeer_thenItIsInformedAsItsSubscriptionsRequire() {
    Node north = new Node("writer", "north");
    PeerId member = new Node("neighbour", "north").host.id();
    assertThat(north.topics.isInformed(member, Set.of("north/users"), COLLECTION)).isTrue();
    assertThat(north.topics.isInformed(member, Set.of("south/users"), COLLECTION)).isFalse();
    assertThat(north.topics.isInformed(member, Set.of(COLLECTION), COLLECTION)).isFalse();
    assertThat(north.topics.isInformed(reference, Set.of(COLLECTION), COLLECTION)).isTrue();
  }
}
