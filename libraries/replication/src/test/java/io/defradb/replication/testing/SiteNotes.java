package io.defradb.replication.testing;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Creates simulated nodes with notes that belong to sites, and reads and writes these notes. */
public final class SiteNotes {
  public static final String SDL =
      "type Note { site: String, text: String, stars: Int @crdt(type: pncounter) }";

  /** The rules of a node outside a fleet. */
  public static final Supplier<PeerRules> OPEN = () -> OpenRules.DEFAULT;

  public final MemoryHosts hosts = new MemoryHosts(5);
  private final Map<SimulatedNode, ByteArrayOutputStream> sent = new HashMap<>();

  public SimulatedNode start(String name, Supplier<PeerRules> rules) {
    return start(name, rules, SDL, false, SimulatedNode.Proof.SIGNED);
  }

  public SimulatedNode start(
      String name,
      Supplier<PeerRules> rules,
      String sdl,
      boolean isPlain,
      SimulatedNode.Proof proof) {
    var node =
        new SimulatedNode(
            hosts.network(),
            name,
            sdl,
            ProtectedNotes.PROTECTION,
            List.of(),
            isPlain,
            proof,
            sent.size());
    sent.put(node, new ByteArrayOutputStream());
    node.copySentBytesTo(sent.get(node));
    node.setRules(rules);
    node.start();
    return node;
  }

  public void connect(SimulatedNode from, SimulatedNode to) {
    hosts.await(from.host().connect(to.addresses()));
    run(2);
  }

  public void run(int seconds) {
    hosts.network().schedule().runFor(Duration.ofSeconds(seconds));
  }

  /** Returns whether a node has sent a text without compression. */
  public boolean hasSent(SimulatedNode node, String text) {
    return Objects.requireNonNull(sent.get(node))
        .toString(StandardCharsets.ISO_8859_1)
        .contains(text);
  }

  public int countSentBytes(SimulatedNode node) {
    return Objects.requireNonNull(sent.get(node)).size();
  }

  public static DocId create(SimulatedNode node, String site, String text) {
    return node.replica().create("Note", json(site, text), EncryptionChoice.NONE);
  }

  public static String json(String site, String text) {
    return "{\"site\":\"" + site + "\",\"text\":\"" + text + "\"}";
  }

  public static void update(SimulatedNode node, DocId docId, String site, String text) {
    node.replica().update("Note", docId, json(site, text));
  }

  public static List<String> texts(SimulatedNode node) {
    return node.replica().state().get("Note").stream()
        .map(note -> note.get("text").asText())
        .toList();
  }

  public static Cid head(SimulatedNode node, DocId docId) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return transaction.commits().compositeHeads(docId).orElseThrow().get(0);
    }
  }
}
