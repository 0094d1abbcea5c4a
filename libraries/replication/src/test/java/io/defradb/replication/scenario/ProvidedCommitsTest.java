package io.defradb.replication.scenario;

import static io.defradb.replication.testing.PeerPair.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Whole nodes that find a missing commit through the providers in the DHT. */
class ProvidedCommitsTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final MemoryNetwork network = new MemoryNetwork(new Random(3));

  private SimulatedNode node(String name, SimulatedNode... peers) {
    var node =
        new SimulatedNode(
            network,
            name,
            "type Note { text: String }",
            null,
            List.of(peers).stream().map(SimulatedNode::addresses).toList(),
            false,
            name.hashCode());
    node.start();
    return node;
  }

  @Test
  void givenACommitThatNoConnectedPeerHas_whenItIsPending_thenItComesFromItsProvider() {
    SimulatedNode hub = node("hub");
    SimulatedNode author = node("author", hub);
    DocId docId = author.replica().create("Note", text("first"), EncryptionChoice.NONE);
    author.replica().update("Note", docId, text("second"));
    Cid head = PeerPair.tip(author);
    network.part("author", "reader");
    SimulatedNode reader = node("reader", hub);
    network.schedule().runFor(LIMIT);

    hub.repeat(author.pushLog(head, "Note"), reader.id()); // the hub has none of its blocks
    network.schedule().runFor(LIMIT);
    assertThat(reader.pendingCommits()).hasSize(1);
    assertThat(reader.host().isConnected(author.id())).isFalse();

    network.join("author", "reader");
    assertThat(network.schedule().runUntil(() -> text(reader).equals("second"), LIMIT)).isTrue();
    assertThat(text(hub)).isEmpty();
  }
}
