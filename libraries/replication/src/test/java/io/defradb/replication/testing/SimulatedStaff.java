package io.defradb.replication.testing;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.StaffPolicy;
import io.defradb.dag.Block;
import io.defradb.db.DocumentWriter;
import io.defradb.db.Transaction;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates and inspects employees with a secret review on simulated nodes. */
public final class SimulatedStaff {
  public static final Principal OWNER = new Principal("did:key:owner");
  public static final String SDL =
      ("type Employee "
              + StaffPolicy.LINK
              + " { name: String grade: Int @permission(update: 'set_pay') review: String "
              + StaffPolicy.SECRET
              + " }")
          .replace('\'', '"');

  private SimulatedStaff() {}

  public static DocId create(SimulatedNode node, String name, String review) {
    return node.replica()
        .create(
            OWNER,
            "Employee",
            "{\"name\":\"" + name + "\",\"review\":\"" + review + "\"}",
            DocumentWriter.EncryptionChoice.NONE);
  }

  /** Writes as the node itself, which no local check stops. */
  public static void set(SimulatedNode node, DocId docId, String json) {
    node.replica().update(Principal.NODE, "Employee", docId, json.replace('\'', '"'));
  }

  public static void grant(SimulatedNode at, DocId docId, String relation, SimulatedNode to) {
    at.replica()
        .relate(
            OWNER, "Employee", new DocumentAccess.Relationship(docId.text(), relation, to.did()));
  }

  public static void revoke(SimulatedNode at, DocId docId, String relation, SimulatedNode from) {
    try (Transaction transaction = at.replica().database().begin(false)) {
      transaction
          .access()
          .removeRelationship(
              OWNER,
              transaction.catalog().requireByName("Employee"),
              new DocumentAccess.Relationship(docId.text(), relation, from.did()));
      transaction.commit();
    }
  }

  /** Returns a field of all employees, as the node itself reads it. */
  public static List<String> shown(SimulatedNode node, String field) {
    return node.replica().state().get("Employee").stream()
        .map(it -> it.path(field).asText())
        .toList();
  }

  /** Returns the review as a caller reads it; empty if the caller may not read the document. */
  public static Optional<Value> review(SimulatedNode node, Principal caller, DocId docId) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      CollectionVersion type = transaction.catalog().requireByName("Employee");
      return transaction
          .documents(caller)
          .get(type, docId, false)
          .map(it -> it.value(type.indexOf("review")));
    }
  }

  /** Returns the secret bytes of all keys that a node has, by their CIDs. */
  public static Map<Cid, Bytes> keys(SimulatedNode node) {
    Map<Cid, Bytes> keys = new HashMap<>();
    try (Transaction transaction = node.replica().database().begin(true)) {
      FieldKeys stored = FieldKeys.of(transaction, transaction.catalog().requireByName("Employee"));
      for (Cid tip : node.replica().tips().keySet()) {
        for (Cid cid : node.replica().below(tip).keySet()) {
          transaction
              .commits()
              .block(cid)
              .map(Block::encryption)
              .ifPresent(key -> stored.find(key).ifPresent(block -> keys.put(key, block.key())));
        }
      }
    }
    return keys;
  }

  public static String text(Bytes bytes) {
    return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
  }
}
