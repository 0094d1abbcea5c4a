package io.defradb.db;

import io.defradb.acp.CollectionRights;
import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which commits a caller may see when it reads the commit history, based on document access
 * control. A principal may see the commits of documents that it may read, and those of collections,
 * which hold no values. Not thread-safe, like its transaction.
 */
public final class CommitAccess {
  private final Transaction transaction;
  private final Principal principal;
  private final CollectionRights rights;
  private @Nullable Map<CollectionVersion.Policy, CollectionVersion> protectedCollections;

  public CommitAccess(Transaction transaction, Principal principal) {
    this.transaction = transaction;
    this.principal = principal.with(CollectionRights.ALL);
    this.rights = principal.rights();
  }

  /**
   * Returns whether the document may be read, checked against every protected collection, because a
   * peer may have assigned its commits to another collection.
   */
  public boolean isVisible(DocId docId) {
    if (!readsEveryCollection()
        && transaction
            .commits()
            .collectionOf(docId)
            .flatMap(transaction.catalog()::activeById)
            .filter(this::isVisible)
            .isEmpty()) {
      return false;
    }
    if (transaction.access().isExternal() && isOnlyInOpenCollections(docId)) {
      return true; // also while the other service fails
    }
    for (CollectionVersion collection : protectedCollections()) {
      if (!transaction.access().isAllowed(principal, Permission.READ, collection, docId)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns whether a commit with this delta is visible. If any collection is protected, commits of
   * documents unknown to this node are visible to the node itself only.
   */
  public boolean isVisible(Delta delta) {
    if (!readsEveryCollection()
        && transaction
            .catalog()
            .byVersionId(delta.schemaVersionId())
            .filter(this::isVisible)
            .isEmpty()) {
      return false;
    }
    DocId docId = docId(delta);
    return docId == null
        || principal.isTrusted()
        || protectedCollections().isEmpty()
        || isVisible(docId) && transaction.commits().collectionOf(docId).isPresent();
  }

  /** Returns whether the roles of the principal include a collection. */
  public boolean isVisible(CollectionVersion collection) {
    return rights.mayRead(collection.name());
  }

  private boolean isOnlyInOpenCollections(DocId docId) {
    return transaction
        .commits()
        .collectionOf(docId) // prefers protected collections
        .flatMap(transaction.catalog()::activeById)
        .filter(collection -> collection.policy() == null)
        .isPresent();
  }

  private boolean readsEveryCollection() {
    return rights.mayRead(CollectionRights.EVERY);
  }

  /** Returns whether a stored block is visible; a block that is not a commit always is. */
  public boolean isVisible(Cid cid) {
    return transaction.commits().block(cid).map(block -> isVisible(block.delta())).orElse(true);
  }

  /** Returns the document that the delta changes, or {@code null} for a delta of a collection. */
  public static @Nullable DocId docId(Delta delta) {
    return switch (delta) {
      case Delta.Field field -> field.docId();
      case Delta.Composite composite -> composite.docId();
      case Delta.Collection _ -> null;
    };
  }

  /**
   * Returns one collection for each resource of a policy, because collections with the same
   * resource share registered documents.
   */
  private Collection<CollectionVersion> protectedCollections() {
    Map<CollectionVersion.Policy, CollectionVersion> known = protectedCollections;
    if (known == null) {
      known = new HashMap<>();
      for (CollectionVersion version : transaction.catalog().all()) {
        CollectionVersion.Policy policy = version.policy();
        if (policy != null) {
          known.put(policy, version);
        }
      }
      protectedCollections = known;
    }
    return known.values();
  }
}
