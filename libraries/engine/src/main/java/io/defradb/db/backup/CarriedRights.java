package io.defradb.db.backup;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.DocumentRights;
import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.acp.RightsStore;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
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

  /** Returns a document's rights. Only the node and the owner learn the relationships of others. */
  static HistoryMark.Rights read(
      Transaction transaction,
      Principal exporter,
      CollectionVersion collection,
      DocId docId,
      BackupWarnings warnings) {
    RightsStore store = transaction.rights();
    RightsStore.Ownership ownership = store.ownership(collection, docId);
    String owner = ownership == null ? DocumentRights.PUBLIC : ownership.owner();
    boolean seesAll = exporter.isTrusted() || owner.equals(exporter.did());
    List<Relationship> all =
        store.relationships(collection, docId).entrySet().stream()
            .filter(it -> it.getValue().isGranted())
            .map(it -> new Relationship(docId.text(), it.getKey().relation(), it.getKey().actor()))
            .toList();
    List<Relationship> known =
        all.stream()
            .filter(it -> seesAll || it.actor().equals(exporter.did()) || it.actor().equals("*"))
            .toList();
    if (known.size() < all.size()) {
      warnings.add(BackupWarnings.Kind.RELATIONSHIPS, collection.name());
    }
    return new HistoryMark.Rights(docId.text(), owner, known);
  }

  /**
   * Returns whether an import applies the rights. A file can be forged, so only the node and its
   * administrators can create documents for other owners, or protected fields without an owner.
   */
  static boolean areApplied(
      Transaction transaction,
      Principal importer,
      CollectionVersion collection,
      HistoryMark.Rights rights) {
    boolean isOwn =
        rights.owner().equals(DocumentRights.PUBLIC)
            ? collection.fieldPolicies().isEmpty()
            : rights.owner().equals(importer.did());
    return !rights.owner().equals(DocumentRights.CLOSED)
        && areStored(transaction, collection)
        && (isOwn || isAdministrator(transaction, importer));
  }

  static boolean isAdministrator(Transaction transaction, Principal importer) {
    return transaction.nodeAccess().isGranted(importer, NodeAccess.Permission.BACKUP_IMPORT);
  }
}
