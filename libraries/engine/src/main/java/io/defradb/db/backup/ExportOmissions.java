package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.DocumentReader;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupWarnings.Kind;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Finds what an export of some collections would leave out, and reports it to the warnings. */
record ExportOmissions(
    Transaction transaction,
    Principal principal,
    List<CollectionVersion> exported,
    BackupWarnings warnings) {

  /** Notes the documents that are missing. {@code hasDeleted} says whether deleted ones count. */
  void noteMissing(boolean hasDeleted) {
    for (CollectionVersion collection : exported) {
      if (!principal.rights().mayRead(collection.name())
          || (collection.policy() != null
              && !principal.isTrusted()
              && transaction.documents(principal).countStored(collection, hasDeleted)
                  < transaction.documents(Principal.NODE).countStored(collection, hasDeleted))) {
        warnings.add(Kind.UNREADABLE, collection.name());
      }
      if (new Forgotten(transaction, collection).lacksEvicted()) {
        warnings.add(Kind.EVICTED, collection.name());
      }
    }
  }

  /** Notes the collections that have documents, but no active version. */
  void noteInactive() {
    Catalog catalog = transaction.catalog();
    for (CollectionVersion version : catalog.all()) {
      String id = version.collectionId();
      if (!version.isAwaited()
          && !version.isView()
          && catalog.activeById(id).isEmpty()
          && !catalog.isRemoved(id)
          && transaction.documents(Principal.NODE).countStored(version, false) > 0) {
        warnings.add(Kind.INACTIVE, version.name());
      }
    }
  }

  /** Notes the secret fields of a document whose values the caller does not get. */
  void noteHidden(CollectionVersion collection, DocId docId) {
    if (!collection.fieldPolicies().isEmpty()) {
      var fields = new TreeSet<>(transaction.fields(principal).hidden(collection, docId));
      FieldKeys.of(transaction, collection)
          .missing(docId, collection.fields().size())
          .forEach(key -> fields.add(key.field()));
      fields.forEach(field -> warnings.add(Kind.SECRET_FIELDS, collection.name() + "." + field));
    }
  }

  /** Returns the names of the collections in which the caller can read an encrypted document. */
  List<String> encrypted() {
    DocumentReader documents = transaction.documents(principal);
    var unknown = new ArrayList<>(exported);
    transaction
        .commits()
        .scanEncrypted(docId -> {
          unknown.removeIf(collection -> documents.get(collection, docId, false).isPresent());
          return !unknown.isEmpty();
        });
    return exported.stream()
        .filter(collection -> !unknown.contains(collection))
        .map(CollectionVersion::name)
        .toList();
  }

  /** Notes the links from collections that are not exported into one whose DocIDs will change. */
  void noteNewDocIds(CollectionVersion target) {
    for (CollectionVersion other : transaction.catalog().active()) {
      if (!other.isView() && !exported.contains(other)) {
        var fields = new BackupFields(other);
        fields.keys().entrySet().stream()
            .filter(key -> key.getValue().equals(target.collectionId()))
            .forEach(key -> warnings.add(Kind.LINKED, fields.linkName(key.getKey())));
      }
    }
  }
}
