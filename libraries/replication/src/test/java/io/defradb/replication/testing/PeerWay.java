package io.defradb.replication.testing;

import io.defradb.acp.Principal;
import io.defradb.document.DocId;
import io.defradb.replication.DocumentHeads;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The ways in which a note gets from one node to another, each with the protocols, calls and topics
 * that carry it.
 */
public enum PeerWay {
  REPLICATOR("/defra/0.0.1", "call PushLog", "/defradb-jvm/push-batch/1.0.0") {
    @Override
    public void deliver(SimulatedNode from, SimulatedNode to, DocId docId) {
      from.replication().setReplicator(to.asTarget(false));
    }
  },

  GOSSIP("/meshsub/1.2.0", "/meshsub/1.1.0", "/meshsub/1.0.0", "/floodsub/1.0.0") {
    @Override
    public void prepare(SimulatedNode to) {
      to.replication().collections().add(List.of("Note"));
    }

    @Override
    public void deliver(SimulatedNode from, SimulatedNode to, DocId docId) {
      // The change was announced when it was made.
    }
  },

  DOCUMENT_SYNC("topic doc-sync") {
    @Override
    public void deliver(SimulatedNode from, SimulatedNode to, DocId docId) {
      to.replication().sync("Note", List.of(docId.text()), Duration.ofSeconds(5));
    }
  },

  /** The receiver knows the head. It uses bitswap if one of the nodes is plain. */
  FETCH(
      "/defradb-jvm/sub-dag/2.0.0",
      "/defradb-jvm/sub-dag/1.0.0",
      "/defradb-jvm/block-parts/1.0.0",
      "/ipfs/bitswap/1.2.0",
      "/ipfs/bitswap/1.1.0",
      "/ipfs/bitswap/1.0.0",
      "/ipfs/bitswap") {
    @Override
    public void deliver(SimulatedNode from, SimulatedNode to, DocId docId) {
      List<String> heads = List.of(PeerPair.tip(from).toString());
      to.replication()
          .fetch(
              from.asTarget(false).peer(),
              "Note",
              List.of(new DocumentHeads(docId.text(), heads, List.of())),
              Principal.ANONYMOUS);
    }
  },

  /** The receiver subscribes too late for the announcement. Plain nodes do not have this way. */
  HEAD_EXCHANGE("/defradb-jvm/head-exchange/1.0.0") {
    @Override
    public void deliver(SimulatedNode from, SimulatedNode to, DocId docId) {
      to.replication().collections().add(List.of("Note"));
    }
  },

  /** The receiver is pushed the commits of an encrypted note, and asks for their key. */
  KEY_EXCHANGE("topic encryption") {
    @Override
    public void deliver(SimulatedNode from, SimulatedNode to, DocId docId) {
      from.replication().setReplicator(to.asTarget(true));
    }
  };

  @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
  private final Set<String> carriers;

  PeerWay(String... carriers) {
    this.carriers = Set.of(carriers);
  }

  /** Returns the protocol IDs, calls and topics. */
  public Set<String> carriers() {
    return carriers;
  }

  /** Prepares the receiver, before the nodes are connected and the note is changed. */
  public void prepare(SimulatedNode to) {}

  /** Starts to transfer the changed note between the connected nodes. */
  public abstract void deliver(SimulatedNode from, SimulatedNode to, DocId docId);
}
