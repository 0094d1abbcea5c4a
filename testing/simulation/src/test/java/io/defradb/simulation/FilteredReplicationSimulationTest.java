package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A replicator with a filter between two nodes that are killed and parted. {@code
 * -Dfilter.seeds=10000} runs more seeds, {@code -Dfilter.seed=17} a single one.
 */
@Tag("long")
class FilteredReplicationSimulationTest {
  private static final String SDL = "type User { name: String age: Int }";
  private static final int LIMIT = 50;
  private static final String FILTER = "{\"age\":{\"_gt\":" + LIMIT + "}}";
  private static final int STEPS = 80;

  /** Enough for several exchanges of heads. */
  private static final Duration LONG = Duration.ofMinutes(20);

  private final List<DocId> users = new ArrayList<>();
  private final Set<String> everMatching = new HashSet<>();
  private int created;

  private static SimulatedNode node(MemoryNetwork network, String name, long seed) {
    var node =
        new SimulatedNode(
            network, name, SDL, ProtectedNotes.PROTECTION, List.of(), seed % 3 == 0, seed);
    node.start();
    return node;
  }

  private static ReplicatorTarget target(SimulatedNode peer) {
    var info =
        new PeerInfo(peer.id().toString(), List.of(MemoryNetwork.address(peer.name()).toString()));
    return new ReplicatorTarget(info, List.of(), List.of(), null, Map.of("User", FILTER));
  }

  private void write(Replica replica, Random random) {
    int age = random.nextInt(2 * LIMIT);
    String json = "{\"age\":" + age + "}";
    DocId docId = null;
    if (users.isEmpty() || random.nextInt(3) == 0) {
      String named = "{\"name\":\"n" + created++ + "\",\"age\":" + age + "}";
      docId = replica.create("User", named, EncryptionChoice.NONE);
      users.add(docId);
    } else if (random.nextInt(6) == 0) {
      replica.delete("User", users.remove(random.nextInt(users.size())));
    } else {
      docId = users.get(random.nextInt(users.size()));
      replica.update("User", docId, json);
    }
    if (docId != null && age > LIMIT) {
      everMatching.add(docId.text());
    }
  }

  private static Map<String, JsonNode> documents(SimulatedNode node) {
    return node.replica().state().get("User").stream()
        .collect(Collectors.toMap(user -> user.get("_docID").asText(), Function.identity()));
  }

  private static boolean isMatching(JsonNode user) {
    return !user.get("_deleted").asBoolean() && user.get("age").asInt() > LIMIT;
  }

  private void assertFiltered(SimulatedNode source, SimulatedNode target) {
    Map<String, JsonNode> there = documents(target);
    assertThat(everMatching).containsAll(there.keySet());
    documents(source)
        .forEach((docId, user) -> {
          JsonNode copy = there.get(docId);
          if (isMatching(user)) {
            assertThat(copy).isEqualTo(user);
          } else if (copy != null) {
            assertThat(isMatching(copy)).as(copy + " is now " + user).isFalse();
            assertThat(copy.get("_deleted")).isEqualTo(user.get("_deleted"));
          }
        });
  }

  @ParameterizedTest
  @Seeds(name = "filter", count = 10)
  void givenKillsAndPartitions_whenTheyEnd_thenTheTargetHasAllThatMatchesAndNoStaleMatch(
      long seed) {
    var random = new Random(seed);
    var network = new MemoryNetwork(new Random(seed));
    SimulatedNode source = node(network, "source", seed);
    SimulatedNode target = node(network, "target", seed + 1_000);
    for (int i = 0; i < STEPS; i++) {
      if (i == STEPS / 4) {
        source.replication().setReplicator(target(target));
      }
      switch (random.nextInt(16)) {
        case 0 -> network.part(source.name(), target.name());
        case 1, 2 -> network.join(source.name(), target.name());
        case 3 -> {
          SimulatedNode killed = random.nextBoolean() ? source : target;
          killed.kill();
          network.schedule().runFor(Duration.ofMillis(random.nextInt(3_000)));
          killed.start();
        }
        default -> write(source.replica(), random);
      }
      network.schedule().runFor(Duration.ofMillis(random.nextInt(400)));
    }
    network.join(source.name(), target.name());
    source.host().connect(target.addresses());
    assertThat(network.schedule().runUntil(source::isCaughtUp, LONG)).isTrue();
    assertFiltered(source, target);
    network.schedule().runFor(LONG);
    assertFiltered(source, target);
  }
}
