package io.defradb.ddl;

import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.view.ViewSources;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks a request to drop collections from the database: determines which collections it affects
 * and whether it is allowed. Use one object per removal.
 */
final class CollectionRemoval {

  private final Transaction transaction;
  private final Catalog catalog;
  private final Set<String> names;
  private final Set<String> collectionIds = new HashSet<>();

  /** Resolves the names; throws COLLECTION_NOT_FOUND. */
  CollectionRemoval(Transaction transaction, List<String> names) {
    this.transaction = transaction;
    this.catalog = transaction.catalog();
    this.names = new HashSet<>(names);
    for (String name : this.names) {
      collectionIds.addAll(ids(name));
    }
    addParts();
  }

  /** Returns the active collection with this name, or all inactive ones. */
  private Set<String> ids(String name) {
    if (catalog.activeByName(name).isPresent()) {
      return Set.of(catalog.requireByName(name).collectionId());
    }
    Set<String> inactive =
        catalog.all().stream()
            .filter(it -> it.name().equals(name) && !catalog.isRemoved(it.collectionId()))
            .map(CollectionVersion::collectionId)
            .collect(Collectors.toSet());
    return inactive.isEmpty() ? Set.of(catalog.requireByName(name).collectionId()) : inactive;
  }

  /** Adds the types that are embedded only in removed views. */
  private void addParts() {
    int before;
    do {
      before = collectionIds.size();
      for (CollectionVersion part : catalog.active()) {
        if (part.isEmbeddedOnly()) {
          List<String> hosts =
              catalog.active().stream()
                  .filter(
                      host -> references(host, Set.of(part.collectionId())).findAny().isPresent())
                  .map(CollectionVersion::collectionId)
                  .filter(host -> !host.equals(part.collectionId()))
                  .toList();
          if (!hosts.isEmpty() && collectionIds.containsAll(hosts)) {
            collectionIds.add(part.collectionId());
          }
        }
      }
    } while (collectionIds.size() > before);
  }

  /**
   * Validates the removal and returns the IDs of all collections to remove.
   *
   * @param isForced whether to remove collections that have documents
   * @throws DefraException INVALID_ARGUMENT, FORBIDDEN
   */
  Set<String> check(Principal principal, boolean isForced) {
    requireUnused();
    for (CollectionVersion version : removed()) {
      checkDocuments(version, principal, isForced);
    }
    return collectionIds;
  }

  /** Rejects the removal with the names of all remaining fields and views that need it. */
  private void requireUnused() {
    List<CollectionVersion> others =
        catalog.active().stream().filter(it -> !collectionIds.contains(it.collectionId())).toList();
    String fields =
        others.stream()
            .flatMap(it -> references(it, collectionIds))
            .collect(Collectors.joining(", "));
    String views =
        ViewSources.of(others).sourceByView().entrySet().stream()
            .filter(view -> names.contains(view.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .collect(Collectors.joining(", "));
    if (!fields.isEmpty()) {
      DefraException referenced =
          refused(
              "cannot remove a collection while another field references it, name both",
              "Field",
              fields);
      throw views.isEmpty() ? referenced : referenced.with("View", views);
    }
    if (!views.isEmpty()) {
      throw refused("cannot remove a collection while a view reads it, name both", "View", views);
    }
  }

  /** Returns one version of each collection, the active one if it exists. */
  private Collection<CollectionVersion> removed() {
    return catalog.all().stream()
        .filter(version -> collectionIds.contains(version.collectionId()) && !version.isAwaited())
        .collect(
            Collectors.toMap(
                CollectionVersion::collectionId,
                version -> version,
                (one, other) -> one.isActive() ? one : other))
        .values();
  }

  /**
   * Returns the fields of {@code host} that lead to one of the collections, as {@code Type.field}.
   */
  private static Stream<String> references(CollectionVersion host, Set<String> targets) {
    return host.fields().stream()
        .filter(
            field -> field.kind().target(host.collectionId()).filter(targets::contains).isPresent())
        .map(field -> host.name() + "." + field.name());
  }

  private void checkDocuments(CollectionVersion collection, Principal principal, boolean isForced) {
    if (collection.isView() || isForced && collection.policy() == null) {
      return;
    }
    forEachDocument(
        collection,
        docId -> {
          if (!isForced) {
            throw refused(
                "cannot remove a collection that has documents, deleted ones included, without force",
                "Name",
                collection.name());
          }
          if (!transaction.access().isAllowed(principal, Permission.DELETE, collection, docId)) {
            throw new DefraException(
                ErrorCode.FORBIDDEN,
                "cannot remove a collection with documents that you may not delete",
                "Name",
                collection.name());
          }
        });
  }

  /**
   * Revokes the relations to the documents of the collections, after {@link #check}. This is a
   * second scan: a rejected removal must change nothing, and the DocIDs may not fit in memory.
   */
  void removeRelationships() {
    for (CollectionVersion collection : removed()) {
      if (collection.policy() != null && !collection.isView()) {
        forEachDocument(
            collection,
            docId -> {
              transaction.limitMemory();
              transaction.access().removeRelationships(collection, docId);
            });
      }
    }
  }

  /** Records the changes as lost that have not been delivered yet. */
  void recordLosses() {
    for (CollectionVersion collection : removed()) {
      if (!collection.isView()) {
        new NoticeStore(transaction)
            .add(
                Notice.COLLECTION_DROPPED,
                collection.name(),
                transaction.undelivered(collection, null));
      }
    }
  }

  private void forEachDocument(CollectionVersion collection, Consumer<DocId> action) {
    try (DocumentCursor documents =
        transaction.documents(Principal.NODE).scan(collection, null, true)) {
      for (StoredDocument next = documents.next(); next != null; next = documents.next()) {
        action.accept(next.docId());
      }
    }
  }

  private static DefraException refused(String text, String key, String value) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text, key, value);
  }
}
