package io.defradb.db.backup;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentReader;
import io.defradb.db.Transaction;
import io.defradb.db.backup.BackupWarnings.Kind;
import io.defradb.document.Value;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Finds what an export of some collections leaves out, and adds it to warnings. */
final class ExportOmissions {
  private static final Logger LOG = Loggers.get("db");

  private final Transaction transaction;
  private final Principal principal;
  private final List<CollectionVersion> exported;
  private final Set<String> exportedIds;
  private final BackupWarnings warnings = new BackupWarnings();

  /** Begins an export. {@code hasRights} says for which collections it has the owners. */
  ExportOmissions(
      Transaction transaction,
      Principal principal,
      List<CollectionVersion> exported,
      Predicate<CollectionVersion> hasRights) {
    this.transaction = transaction;
    this.principal = principal;
    this.exported = exported;
    this.exportedIds =
        exported.stream().map(CollectionVersion::collectionId).collect(Collectors.toSet());
    exported.stream()
        .filter(collection -> collection.policy() != null)
        .forEach(collection -> noteRights(collection, hasRights.test(collection)));
  }

  BackupWarnings warnings() {
    return warnings;
  }

  /** Only the log gets the number of unreadable documents, which the caller may not know. */
  private void noteRights(CollectionVersion collection, boolean hasRights) {
    if (!hasRights) {
      warnings.add(Kind.RIGHTS, collection.name());
    }
    collection.fieldPolicies().keySet().stream()
        .filter(collection::isSecret)
        .forEach(field -> warnings.add(Kind.SECRET_FIELDS, collection.name() + "." + field));
    if (principal.isTrusted()) {
      return;
    }
    warnings.add(Kind.OTHER_OWNERS, collection.name());
    long all = transaction.documents(Principal.NODE).count(collection, false);
    long unreadable = all - transaction.documents(principal).count(collection, false);
    if (unreadable > 0) {
      LOG.atWarn()
          .addKeyValue("Collection", collection.name())
          .addKeyValue("LeftOut", unreadable)
          .addKeyValue("Documents", all)
          .log("An export leaves out documents that its caller may not read");
    }
  }

  /** Notes the collections in which the caller can read an encrypted document. */
  void noteEncrypted() {
    DocumentReader documents = transaction.documents(principal);
    var unknown = new ArrayList<>(exported);
    transaction
        .commits()
        .scanEncrypted(docId -> {
          for (CollectionVersion collection : List.copyOf(unknown)) {
            if (documents.get(collection, docId, false).isPresent()) {
              warnings.add(Kind.DECRYPTED, collection.name());
              unknown.remove(collection);
            }
          }
          return !unknown.isEmpty();
        });
  }

  /** Returns the key fields of a collection whose targets are not exported. */
  List<String> outwardKeys(BackupFields fields) {
    return fields.keys().entrySet().stream()
        .filter(key -> !exportedIds.contains(key.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Notes those of {@link #outwardKeys} that a document has set. */
  void noteLinks(BackupFields fields, List<String> outwardKeys, Map<String, Value> values) {
    for (String key : outwardKeys) {
      if (values.containsKey(key)) {
        warnings.add(Kind.LINKS, fields.linkName(key));
      }
    }
  }

  /** Notes the links from collections that are not exported into one whose DocIDs will change. */
  void noteNewDocIds(CollectionVersion target) {
    for (CollectionVersion other : transaction.catalog().active()) {
      if (!exportedIds.contains(other.collectionId())) {
        var fields = new BackupFields(other);
        fields.keys().entrySet().stream()
            .filter(key -> key.getValue().equals(target.collectionId()))
            .forEach(key -> warnings.add(Kind.LINKED, fields.linkName(key.getKey())));
      }
    }
  }
}
