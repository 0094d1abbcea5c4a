package io.defradb.db.backup;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.DocumentRights;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.RightsStore;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Set;

/**
 * Reads the owners and relationships that a history file carries, and decides who restores them.
 */
final class CarriedRights {
  private CarriedRights() {}

  /** Returns whether a collection is protected by a policy whose rights this node stores. */
  static boolean areStored(Transaction transaction, CollectionVersion collection) {
    CollectionVersion.Policy policy = collection.policy();
    return policy != null && !transaction.access().policyTexts(Set.of(policy.id())).isEmpty();
  }

  static HistoryMark.Rights read(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    RightsStore store = transaction.rights();
    RightsStore.Ownership ownership = store.ownership(collection, docId);
    return new HistoryMark.Rights(
        docId.text(),
        ownership == null ? DocumentRights.PUBLIC : ownership.owner(),
        store.relationships(collection, docId).entrySet().stream()
            .filter(it -> it.getValue().isGranted())
            .map(it -> new Relationship(docId.text(), it.getKey().relation(), it.getKey().actor()))
            .toList());
  }

  /**
   * Returns whether an import applies the rights. A file can be forged, so only the node and its
   * administrators can create documents for other owners.
   */
  static boolean areApplied(
      Transaction transaction,
      Principal importer,
      CollectionVersion collection,
      HistoryMark.Rights rights) {
    return !rights.owner().equals(DocumentRights.CLOSED)
        && areStored(transaction, collection)
        && transaction.nodeAccess().isGranted(importer, NodeAccess.Permission.BACKUP_IMPORT);
  }
}
