package io.defradb.simulation.world;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A document as one node stores it.
 *
 * @param values by field, without nulls: strings, longs and doubles
 */
public record Copy(
    Type type, DocId docId, Set<Cid> heads, Map<String, Object> values, boolean isDeleted) {
  /** Reads all documents of some types from a node's store, except the old documents. */
  static Map<DocId, Copy> readAll(SimulatedNode node, List<Type> types, Set<DocId> old) {
    Map<DocId, Copy> copies = new TreeMap<>();
    try (Transaction transaction = node.replica().database().begin(true)) {
      for (Type type : types) {
        transaction
            .catalog()
            .activeByName(type.name)
            .ifPresent(version -> read(transaction, type, version, old, copies));
      }
    }
    return copies;
  }

  private static void read(
      Transaction transaction,
      Type type,
      CollectionVersion version,
      Set<DocId> old,
      Map<DocId, Copy> copies) {
    try (DocumentCursor cursor = transaction.documents(Principal.NODE).scan(version, null, true)) {
      for (StoredDocument next = cursor.next(); next != null; next = cursor.next()) {
        if (old.contains(next.docId())) {
          continue;
        }
        Map<String, Object> values = values(version, next, type.fields.keySet());
        Set<Cid> heads =
            new TreeSet<>(transaction.commits().tip(version, next.docId()).orElseThrow().heads());
        copies.put(next.docId(), new Copy(type, next.docId(), heads, values, next.isDeleted()));
      }
    }
  }

  /** Returns the values that a document has in some fields, without nulls. */
  public static Map<String, Object> values(
      CollectionVersion version, StoredDocument document, Collection<String> fields) {
    Map<String, Object> values = new TreeMap<>();
    for (String field : fields) {
      Value value =
          version.indexOf(field) < 0 ? Value.NULL : document.value(version.indexOf(field));
      if (value instanceof Value.Int number) {
        values.put(field, number.value());
      } else if (value instanceof Value.Float64 number) {
        values.put(field, number.value());
      } else if (value instanceof Value.Text text) {
        values.put(field, text.value());
      }
    }
    return values;
  }

  public @Nullable Object site() {
    return values.get(Type.SITE);
  }

  @Override
  public String toString() {
    return type + " " + Ledger.brief(docId) + " " + values + (isDeleted ? " (deleted)" : "");
  }
}
