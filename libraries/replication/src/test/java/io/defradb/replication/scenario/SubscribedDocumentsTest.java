package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.CommitReader;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Cid;
import io.defradb.replication.service.ReplicationSettings.Topics;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedTypes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Simulated nodes that subscribe to documents without a topic, or are in different subnets. */
@Tag("slow")
class SubscribedDocumentsTest {
  private static final Topics NO_DOCUMENTS = new Topics("", 0, false);
  private static final Duration GOSSIP = Duration.ofSeconds(2);

  /** The interval of the head exchange, and time for the transfer. */
  private static final Duration EXCHANGE = Duration.ofSeconds(70);

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final List<SimulatedNode> nodes = new ArrayList<>();

  /** Starts a node that connects to all existing ones. */
  private SimulatedNode start(String name, Topics topics, boolean isPlain) {
    return start(name, topics, isPlain, true);
  }

  private SimulatedNode start(
      String name, Topics topics, boolean isPlain, boolean hasHeadExchange) {
    List<PeerAddresses> others = nodes.stream().map(SimulatedNode::addresses).toList();
    var node =
        new SimulatedNode(
            network,
            name,
            SimulatedTypes.SDL,
            ProtectedNotes.PROTECTION,
            others,
            isPlain,
            nodes.size());
    node.setTopics(topics);
    if (!hasHeadExchange) {
      node.removeHeadExchange();
    }
    node.start();
    nodes.add(node);
    network.schedule().runFor(GOSSIP);
    return node;
  }

  private static DocId create(SimulatedNode node, String name) {
    return node.replica().create("User", "{\"name\":\"" + name + "\"}", EncryptionChoice.NONE);
  }

  private static List<Cid> heads(SimulatedNode node, DocId docId) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return transaction
          .commits()
          .heads(docId)
          .map(CommitReader.DocumentHeads::composite)
          .orElse(List.of());
    }
  }

  private static boolean hasHeadsOf(SimulatedNode reader, SimulatedNode writer, DocId docId) {
    return heads(reader, docId).equals(heads(writer, docId));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenADocumentWithoutTopic_whenItChanges_thenTheHeadExchangeFetchesIt(boolean isKnown) {
    SimulatedNode writer = start("writer", Topics.DEFAULT, false);
    SimulatedNode reader = start("reader", NO_DOCUMENTS, false);
    DocId followed = create(writer, "followed");
    DocId other = create(writer, "other");
    reader.replication().documents().add(List.of(followed.text()));
    if (isKnown) {
      network.schedule().runFor(EXCHANGE);
      writer.replica().update("User", followed, "{\"age\":1}");
    }
    network.schedule().runFor(GOSSIP);
    assertThat(hasHeadsOf(reader, writer, followed)).isFalse();
    network.schedule().runFor(EXCHANGE);
    assertThat(hasHeadsOf(reader, writer, followed)).isTrue();
    assertThat(heads(reader, other)).isEmpty();
  }

  /** The peer supports only what the Go node does. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAPeerWithoutHeadExchange_whenADocumentWithoutTopicChanges_thenItIsFetched(
      boolean isReference) {
    SimulatedNode writer = start("writer", Topics.DEFAULT, isReference, false);
    SimulatedNode reader = start("reader", NO_DOCUMENTS, false);
    DocId followed = create(writer, "followed");
    var synced =
        reader.replication().sync("User", List.of(followed.text()), Duration.ofSeconds(30));
    network.schedule().runFor(GOSSIP);
    assertThat(synced.toCompletableFuture()).isCompleted();
    assertThat(hasHeadsOf(reader, writer, followed)).isTrue();
    reader.replication().documents().add(List.of(followed.text()));
    writer.replica().update("User", followed, "{\"age\":1}");
    assertThat(hasHeadsOf(reader, writer, followed)).isFalse();
    network.schedule().runFor(EXCHANGE);
    assertThat(hasHeadsOf(reader, writer, followed)).isTrue();
  }

  @Test
  void givenASubscribedCollection_whenAChangeOfAPeerWithoutHeadExchangeIsMissed_thenItIsFetched() {
    SimulatedNode writer = start("writer", Topics.DEFAULT, true);
    SimulatedNode reader = start("reader", Topics.DEFAULT, false);
    reader.replication().collections().add(List.of("User"));
    network.schedule().runFor(GOSSIP);
    DocId docId = create(writer, "x");
    network.schedule().runFor(GOSSIP);
    assertThat(hasHeadsOf(reader, writer, docId)).isTrue();
    network.part("writer", "reader");
    network.schedule().runFor(EXCHANGE);
    writer.replica().update("User", docId, "{\"age\":1}");
    network.schedule().runFor(GOSSIP);
    network.join("writer", "reader");
    assertThat(
            network
                .schedule()
                .runUntil(() -> hasHeadsOf(reader, writer, docId), Duration.ofMinutes(10)))
        .isTrue();
  }

  @Test
  void givenManyPeersWithoutHeadExchange_whenEachChangesADocument_thenAllAreFetched() {
    List<SimulatedNode> writers = new ArrayList<>();
    List<DocId> documents = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      SimulatedNode writer = start("writer" + i, Topics.DEFAULT, true);
      writers.add(writer);
      documents.add(create(writer, writer.name()));
    }
    SimulatedNode reader = start("reader", NO_DOCUMENTS, false);
    List<String> docIds = documents.stream().map(DocId::text).toList();
    var synced = reader.replication().sync("User", docIds, Duration.ofSeconds(30));
    network.schedule().runFor(Duration.ofSeconds(30));
    assertThat(synced.toCompletableFuture()).isCompleted();
    reader.replication().documents().add(docIds);
    for (int i = 0; i < writers.size(); i++) {
      writers.get(i).replica().update("User", documents.get(i), "{\"age\":1}");
    }
    network.schedule().runFor(EXCHANGE.multipliedBy(2));
    for (int i = 0; i < writers.size(); i++) {
      assertThat(hasHeadsOf(reader, writers.get(i), documents.get(i))).as("writer %s", i).isTrue();
    }
  }

  @Test
  void givenSubnets_whenADocumentChanges_thenOthersGetItByTheHeadExchangeOnly() {
    SimulatedNode writer = start("writer", new Topics("north", 100, false), false);
    SimulatedNode neighbour = start("neighbour", new Topics("north", 100, false), false);
    SimulatedNode distant = start("distant", new Topics("south", 100, false), false);
    SimulatedNode plain = start("plain", Topics.DEFAULT, true);
    nodes.forEach(node -> node.replication().collections().add(List.of("User")));
    network.schedule().runFor(GOSSIP);

    DocId docId = create(writer, "new");
    network.schedule().runFor(GOSSIP);
    assertThat(hasHeadsOf(neighbour, writer, docId)).isTrue();
    assertThat(hasHeadsOf(plain, writer, docId)).isTrue();
    assertThat(hasHeadsOf(distant, writer, docId)).isFalse();
    network.schedule().runFor(EXCHANGE);
    assertThat(hasHeadsOf(distant, writer, docId)).isTrue();
  }

  /** A Go node has neither subnets nor the head exchange. */
  @Test
  void givenAPeerOfTheFirstVersion_whenANodeInASubnetCreatesADocument_thenThePeerReceivesIt() {
    SimulatedNode writer = start("writer", new Topics("north", 100, false), false);
    SimulatedNode reader = start("reader", Topics.DEFAULT, false, false);
    reader.replication().collections().add(List.of("User"));
    network.schedule().runFor(GOSSIP);
    DocId docId = create(writer, "new");
    network.schedule().runFor(GOSSIP);
    assertThat(hasHeadsOf(reader, writer, docId)).isTrue();
  }
}
