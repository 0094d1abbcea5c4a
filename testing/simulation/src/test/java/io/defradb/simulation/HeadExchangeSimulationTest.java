package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.DocumentAccess;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.CollectionDigest;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedTypes;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Nodes that only subscribe to collections, so that the exchange of heads alone brings what they
 * missed. {@code -Dexchange.seeds=10000} runs more seeds, {@code -Dexchange.seed=17} a single one.
 */
@Tag("long")
class HeadExchangeSimulationTest {
  private static final List<String> FOLLOWED = List.of("User", "Event");
  private static final int STEPS = 60;

  /** Less than the interval after which an exchange is repeated. */
  private static final Duration ONE_EXCHANGE = Duration.ofSeconds(15);

  private MemoryNetwork network = new MemoryNetwork(new Random(0));
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<DocId> users = new ArrayList<>();

  private void start(int count, long seed) {
    network = new MemoryNetwork(new Random(seed));
    for (int i = 0; i < count; i++) {
      nodes.add(node("n" + i, seed * 1_000 + i));
    }
    nodes.forEach(SimulatedNode::start);
  }

  /** Creates a node without data, which connects to all existing ones. */
  private SimulatedNode node(String name, long seed) {
    List<PeerAddresses> others = nodes.stream().map(SimulatedNode::addresses).toList();
    return new SimulatedNode(
        network, name, SimulatedTypes.SDL, ProtectedNotes.PROTECTION, others, false, seed);
  }

  private void connectAgain() {
    for (SimulatedNode one : nodes) {
      for (SimulatedNode other : nodes) {
        if (one != other) {
          network.join(one.name(), other.name());
          network.cut(one.name(), other.name());
        }
      }
    }
    network.schedule().runFor(Duration.ofSeconds(1));
    for (SimulatedNode one : nodes) {
      nodes.stream()
          .filter(other -> other != one)
          .forEach(other -> one.host().connect(other.addresses()));
    }
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    assertThat(network.schedule().runUntil(future::isDone, Duration.ofMinutes(1))).isTrue();
    return future.join();
  }

  private List<CollectionDigest> digest(SimulatedNode node) {
    return await(node.replication().digest(FOLLOWED));
  }

  private static PeerInfo info(SimulatedNode node) {
    return new PeerInfo(
        node.id().toString(), List.of(MemoryNetwork.address(node.name()).toString()));
  }

  private void write(Replica replica, Random random) {
    try {
      switch (users.isEmpty() ? 0 : random.nextInt(6)) {
        case 0, 1 -> {
          String json = "{\"name\":\"n" + random.nextInt(1_000) + "\"}";
          users.add(replica.create("User", json, EncryptionChoice.NONE));
        }
        case 2 ->
            replica.create(
                "Event", "{\"text\":\"" + random.nextInt(1_000) + "\"}", EncryptionChoice.NONE);
        case 3 -> replica.delete("User", users.get(random.nextInt(users.size())));
        default ->
            replica.update(
                "User",
                users.get(random.nextInt(users.size())),
                "{\"age\":" + random.nextInt(100) + "}");
      }
    } catch (DefraException unknownHere) {
      // The document exists, is deleted or has not arrived.
    }
  }

  @ParameterizedTest
  @Seeds(name = "exchange", count = 12)
  void givenAnyPartition_whenItEnds_thenOneExchangeMakesDigestsEqual(long seed) {
    var random = new Random(seed);
    start(2 + (int) (seed % 4), seed);
    nodes.forEach(node -> node.replication().collections().add(FOLLOWED));
    for (int i = 0; i < STEPS; i++) {
      SimulatedNode node = nodes.get(random.nextInt(nodes.size()));
      SimulatedNode other = nodes.get(random.nextInt(nodes.size()));
      if (node != other && random.nextInt(6) == 0) {
        if (random.nextBoolean()) {
          network.part(node.name(), other.name());
        } else {
          network.join(node.name(), other.name());
        }
      } else if (random.nextInt(20) == 0) {
        node.kill();
        network.schedule().runFor(Duration.ofMillis(random.nextInt(500)));
        node.start();
      } else {
        write(node.replica(), random);
      }
      network.schedule().runFor(Duration.ofMillis(random.nextInt(400)));
    }
    connectAgain();
    network.schedule().runFor(ONE_EXCHANGE);
    List<CollectionDigest> first = digest(nodes.get(0));
    assertThat(first).hasSize(FOLLOWED.size());
    assertThat(first.stream().mapToLong(CollectionDigest::documents).sum()).isPositive();
    for (SimulatedNode node : nodes) {
      assertThat(digest(node)).as(node.name()).isEqualTo(first);
      assertThat(node.replica().heads()).isEqualTo(nodes.get(0).replica().heads());
      if (node != nodes.get(0)) {
        assertThat(await(node.replication().compare(info(nodes.get(0)), List.of(), 10))).isEmpty();
      }
    }
  }

  @Test
  void givenNodesWithoutSubscriptions_whenCompared_thenTheDifferingDocumentsAreNamed() {
    start(2, 1);
    Replica here = nodes.get(0).replica();
    Replica there = nodes.get(1).replica();
    for (int i = 0; i < 50; i++) {
      here.create("User", "{\"name\":\"n" + i + "\"}", EncryptionChoice.NONE);
      there.create("User", "{\"name\":\"n" + i + "\"}", EncryptionChoice.NONE);
    }
    DocId onlyHere = here.create("User", "{\"name\":\"here\"}", EncryptionChoice.NONE);
    DocId onlyThere = there.create("User", "{\"name\":\"there\"}", EncryptionChoice.NONE);
    List<DocumentDifference> differences =
        await(nodes.get(0).replication().compare(info(nodes.get(1)), List.of(), 1_000));
    assertThat(differences)
        .filteredOn(next -> next.there().isEmpty())
        .extracting(DocumentDifference::docId)
        .containsExactly(onlyHere.text());
    assertThat(differences)
        .filteredOn(next -> next.here().isEmpty())
        .extracting(DocumentDifference::docId)
        .containsExactly(onlyThere.text());
    assertThat(await(nodes.get(0).replication().compare(info(nodes.get(1)), List.of(), 1)))
        .hasSize(1);
  }

  /** Also a replicator brings what its target has lost, although everything was acknowledged. */
  @Test
  void givenAReplicator_whenItsTargetHasLostDocuments_thenTheyReturn() {
    start(2, 2);
    SimulatedNode source = nodes.get(0);
    SimulatedNode target = nodes.get(1);
    source.replication().setReplicator(target.asTarget(false));
    for (int i = 0; i < 20; i++) {
      source.replica().create("User", "{\"name\":\"n" + i + "\"}", EncryptionChoice.NONE);
    }
    network.schedule().runFor(Duration.ofSeconds(20));
    assertThat(digest(target)).isEqualTo(digest(source));
    target.kill();
    nodes.remove(target);
    SimulatedNode empty = node(target.name(), 7);
    nodes.add(empty);
    empty.start();
    empty.replica().create("User", "{\"name\":\"other\"}", EncryptionChoice.NONE);
    connectAgain();
    network.schedule().runFor(ONE_EXCHANGE);
    assertThat(empty.replica().tips().keySet()).containsAll(source.replica().tips().keySet());
    assertThat(source.replica().state().get("User")).hasSize(20); // it does not follow the target
  }

  @Test
  void givenAProtectedDocument_thenOnlyAReaderGetsItByExchange() {
    start(3, 3);
    nodes.forEach(node -> node.replication().collections().add(List.of(ProtectedNotes.COLLECTION)));
    SimulatedNode home = nodes.get(0);
    SimulatedNode reader = nodes.get(1);
    SimulatedNode other = nodes.get(2);
    network.part(home.name(), reader.name());
    network.part(home.name(), other.name());
    network.schedule().runFor(Duration.ofSeconds(5));
    DocId note =
        home.replica()
            .create(
                ProtectedNotes.OWNER,
                ProtectedNotes.COLLECTION,
                "{\"text\":\"secret\"}",
                EncryptionChoice.NONE);
    home.replica()
        .relate(
            ProtectedNotes.OWNER,
            ProtectedNotes.COLLECTION,
            new DocumentAccess.Relationship(note.text(), "reader", reader.did()));
    connectAgain();
    network.schedule().runFor(ONE_EXCHANGE);
    connectAgain(); // the other node could get it from the reader
    network.schedule().runFor(ONE_EXCHANGE);
    assertThat(reader.replica().state().get(ProtectedNotes.COLLECTION)).hasSize(1);
    assertThat(other.replica().state().get(ProtectedNotes.COLLECTION)).isEmpty();
  }
}
