package io.defradb.replication.testing;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.SimulatedNode.Proof;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Two simulated nodes: one on which a note was created, and a peer that has a role there. */
public final class PeerPair {
  public static final Principal ANN =
      new Principal("did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK");

  private static final Replica.Protection POLICY =
      new Replica.Protection(
          ANN,
          "{\"name\":\"p\",\"resources\":{\"note\":{\"permissions\":{\"read\":{\"expr\":\"owner +"
              + " reader\"},\"update\":{\"expr\":\"owner +"
              + " editor\"},\"delete\":{\"expr\":\"owner\"}},"
              + "\"relations\":{\"owner\":{\"types\":[\"actor\"]},\"reader\":{\"types\":[\"actor\"]},"
              + "\"editor\":{\"types\":[\"actor\"]}}}}}");

  public final SimulatedNode home;
  public final SimulatedNode peer;
  public final Principal owner;
  public final DocId docId;
  private final MemoryNetwork network;
  private final ByteArrayOutputStream sentByHome = new ByteArrayOutputStream();

  /** The protection of the note. */
  public enum Kind {
    /** It has an owner. */
    PROTECTED,
    /** Its collection has a policy, but it was created without an identity. */
    PUBLIC,
    /** Its collection has no policy. */
    WITHOUT_POLICY
  }

  /**
   * One combination of the conditions of a test.
   *
   * @param proof how the peer proves its identity, unless it is {@link PeerRole#NOBODY}
   * @param isPlain whether the peer supports only the reference's protocols
   */
  public record Setup(PeerRole role, Kind kind, Proof proof, boolean isPlain) {}

  public PeerPair(MemoryNetwork network, Setup setup, EncryptionChoice encryption) {
    this(network, setup, encryption, "");
  }

  /** Creates the nodes. {@code directive} is added to the text of a note that has a policy. */
  public PeerPair(
      MemoryNetwork network, Setup setup, EncryptionChoice encryption, String directive) {
    this.network = network;
    String sdl =
        setup.kind == Kind.WITHOUT_POLICY
            ? "type Note { text: String }"
            : "type Note @policy(id: \"POLICY\", resource: \"note\") { text: String "
                + directive
                + " }";
    Proof proof = setup.role == PeerRole.NOBODY ? Proof.NONE : setup.proof;
    home = new SimulatedNode(network, "home", sdl, POLICY, List.of(), false, Proof.SIGNED, 1);
    peer = new SimulatedNode(network, "peer", sdl, POLICY, List.of(), setup.isPlain, proof, 2);
    home.copySentBytesTo(sentByHome);
    home.start();
    peer.start();
    Principal named = setup.role == PeerRole.OWNER ? new Principal(peer.did()) : ANN;
    owner = setup.kind == Kind.PROTECTED ? named : Principal.ANONYMOUS;
    docId = home.replica().create(owner, "Note", text("home"), encryption);
    grant(setup);
  }

  private void grant(Setup setup) {
    if (setup.role == PeerRole.ADMINISTRATOR) {
      try (Transaction transaction = home.replica().database().begin(false)) {
        transaction.nodeAccess().configure(peer.did());
        transaction.commit();
      }
    } else if (setup.kind == Kind.PROTECTED && setup.role.mayRead() && owner.equals(ANN)) {
      String relation = setup.role == PeerRole.READER ? "reader" : "editor";
      home.replica().relate(ANN, "Note", new Relationship(docId.text(), relation, peer.did()));
    }
  }

  /** Gives the peer the commits of the note, without the network. */
  public void copyToPeer() {
    Cid tip = tip(home);
    peer.replica().merge("Note", tip, home.replica().below(tip));
  }

  public void connect() {
    home.host().connect(peer.addresses());
    network.schedule().runFor(Duration.ofSeconds(2));
  }

  /**
   * Returns whether a text was among the bytes that the home node has sent. A DocID is also found
   * in its packed form. The blocks of a note are too short to be compressed.
   */
  public boolean hasHomeSent(String text) {
    String sent = sentByHome.toString(StandardCharsets.ISO_8859_1);
    return sent.contains(text)
        || text.startsWith("bae-")
            && sent.contains(
                new String(
                    Bytes.hex(text.substring(4).replace("-", "")).toArray(),
                    StandardCharsets.ISO_8859_1));
  }

  /** Returns the head of the note on a node. */
  public static Cid tip(SimulatedNode node) {
    return node.replica().tips().keySet().iterator().next();
  }

  /** Returns a note as JSON. */
  public static String text(String text) {
    return "{\"text\":\"" + text + "\"}";
  }

  /** Returns the text of the note on a node; empty if the node does not have it. */
  public static String text(SimulatedNode node) {
    return node.replica().state().get("Note").stream()
        .map(document -> document.get("text"))
        .map(JsonNode::asText)
        .findFirst()
        .orElse("");
  }
}
