package io.defradb.ddl;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.DocumentWriter;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.RelationSides;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Creates the documents of replaced collections again in their successors, and updates the links to
 * them. Use one object per transaction.
 */
final class DocumentMove {
  /** Bounds the memory of the map from old to new DocIDs. */
  private static final int DOCUMENTS_MAX = 100_000;

  /** A longer chain of links is completed by updates, as a cycle is. */
  private static final int DEPTH_MAX = 64;

  private final Transaction transaction;
  private final Transaction before;
  private final DocumentWriter writer;
  private final Map<String, CollectionVersion> replaced = new TreeMap<>();
  private final Map<DocId, DocId> moved = new HashMap<>();
  private final Set<DocId> path = new HashSet<>();
  private final Map<String, Long> counts = new HashMap<>();

  /**
   * Prepares a move before the catalog changes.
   *
   * @param before a later snapshot than the transaction's, which can still read dropped collections
   */
  DocumentMove(
      Transaction transaction, Transaction before, Principal principal, Set<String> replacedIds) {
    this.transaction = transaction;
    this.before = before;
    this.writer = transaction.writer(principal).forCopies();
    replacedIds.forEach(id -> replaced.put(id, transaction.catalog().activeById(id).orElseThrow()));
  }

  /** Rejects documents that cannot move. Reading them makes concurrent changes conflict. */
  void check(Predicate<CollectionVersion> isAllowed) {
    for (CollectionVersion old : replaced.values()) {
      if (transaction.markers().hasEvicted(old.collectionId())) {
        throw MovedDocument.immovable(
            "some are evicted, and would stay behind. Bring them back with `p2p document sync --filter`, or truncate the collection",
            old);
      }
      forEach(transaction, old, document -> counts.merge(old.name(), 1L, Long::sum));
      if (!counts.containsKey(old.name())) {
        continue;
      }
      if (old.policy() != null) {
        throw MovedDocument.immovable("their owners and relationships would be lost", old);
      }
      if (!isAllowed.test(old)) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "this collection has documents and another ID than the peer's: pull with --move-documents"
                + " (in a sync: moveDocuments()) to give them new DocIDs in the peer's collection, or drop it."
                + " If the peer is a new hub, instead let it pull the type from this database,"
                + " or drop its type and add the schema of each version in order",
            "Name",
            old.name());
      }
      if (counts.values().stream().mapToLong(Long::longValue).sum() > DOCUMENTS_MAX) {
        throw MovedDocument.immovable("there are more than " + DOCUMENTS_MAX, old);
      }
    }
  }

  /**
   * Moves the documents after the catalog has changed, and returns their numbers by collection
   * name.
   */
  Map<String, Long> run() {
    replaced.values().forEach(old -> forEach(before, old, document -> move(old, document)));
    if (!moved.isEmpty()) {
      before.catalog().active().stream().filter(it -> !it.isView()).forEach(this::relink);
    }
    return counts;
  }

  /** Moves a document after those that it links to, because its DocID can depend on theirs. */
  private void move(CollectionVersion old, StoredDocument document) {
    if (moved.containsKey(document.docId())
        || path.size() >= DEPTH_MAX
        || !path.add(document.docId())) {
      return;
    }
    Map<String, CollectionVersion> links = links(old);
    links.forEach((key, target) -> {
      if (document.value(old.indexOf(key)) instanceof Value.Text id) {
        before
            .documents(Principal.NODE)
            .get(target, new DocId(id.value()), false)
            .ifPresent(linked -> move(target, linked));
      }
    });
    CollectionVersion successor = transaction.catalog().requireByName(old.name());
    moved.put(
        document.docId(),
        new MovedDocument(before, old, document)
            .create(writer, successor, movedLinks(old, document, links.keySet())));
    path.remove(document.docId());
  }

  private void relink(CollectionVersion old) {
    Set<String> keys = links(old).keySet();
    if (keys.isEmpty()) {
      return;
    }
    CollectionVersion collection = transaction.catalog().requireByName(old.name());
    Map<DocId, Map<String, Value>> updates = new LinkedHashMap<>();
    forEach(
        transaction,
        collection,
        document -> {
          Map<String, Value> changes = movedLinks(collection, document, keys);
          if (!Collections.disjoint(changes.keySet(), collection.identity().key())) {
            throw MovedDocument.immovable(
                "their keys contain DocIDs that would change", collection);
          }
          if (!changes.isEmpty()) {
            updates.put(document.docId(), changes);
          }
          if (updates.size() > DOCUMENTS_MAX) {
            throw MovedDocument.immovable(
                "more than " + DOCUMENTS_MAX + " links would change", collection);
          }
        });
    updates.forEach((docId, changes) -> writer.update(collection, docId, changes));
  }

  /** Returns the replaced collections that a collection links to, by the field with the link. */
  private Map<String, CollectionVersion> links(CollectionVersion old) {
    Map<String, CollectionVersion> links = new TreeMap<>();
    for (CollectionField field : old.fields()) {
      if (field.isPrimary()) {
        field
            .kind()
            .target(old.collectionId())
            .map(replaced::get)
            .ifPresent(target -> links.put(RelationSides.keyName(field.name()), target));
      }
    }
    return links;
  }

  private Map<String, Value> movedLinks(
      CollectionVersion collection, StoredDocument document, Set<String> keys) {
    Map<String, Value> links = new HashMap<>();
    for (String key : keys) {
      DocId target =
          document.value(collection.indexOf(key)) instanceof Value.Text id
              ? moved.get(new DocId(id.value()))
              : null;
      if (target != null) {
        links.put(key, new Value.Text(target.text()));
      }
    }
    return links;
  }

  private static void forEach(
      Transaction in, CollectionVersion collection, Consumer<StoredDocument> action) {
    try (DocumentCursor documents = in.documents(Principal.NODE).scan(collection, null, false)) {
      for (StoredDocument next = documents.next(); next != null; next = documents.next()) {
        action.accept(next);
      }
    }
  }
}
