package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.Catalog;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Determines the collection that each commit received from a peer belongs to, while the commits are
 * merged. Below a commit of a collection's own chain there can be commits of other collections: the
 * Go node finds a chain's heads by key prefix, and so takes the heads of its collections 20 to 29
 * for heads of their collection 2. Not thread-safe.
 */
final class CommitCollections {
  private final Catalog catalog;
  private final CommitReader commits;
  private final MergeContext context;
  private final CollectionVersion requested;
  private final boolean isChain;
  private final Map<DocId, CollectionVersion> documents = new HashMap<>();

  /**
   * Prepares the search for one merge.
   *
   * @param requested the collection for which the merged commit was received
   * @param isChain whether that commit belongs to a collection's own chain
   */
  CommitCollections(
      Catalog catalog,
      CommitReader commits,
      MergeContext context,
      CollectionVersion requested,
      boolean isChain) {
    this.catalog = catalog;
    this.commits = commits;
    this.context = context;
    this.requested = requested;
    this.isChain = isChain;
  }

  /**
   * Returns the commit's collection. Call it for parents first.
   *
   * @throws DefraException PEER_FAULT if the commit is not allowed at its position;
   *     COLLECTION_NOT_FOUND if its collection stays unknown until its schema version arrives
   */
  CollectionVersion of(Block commit) {
    CollectionVersion collection =
        catalog
            .byVersionId(commit.delta().schemaVersionId())
            .map(version -> active(version.collectionId()))
            .orElseGet(() -> ofDocument(commit));
    boolean isOther =
        !isChain && !isSame(collection, requested)
            || commit.delta() instanceof Delta.Collection && !collection.isBranchable();
    if (commit.delta() instanceof Delta.Composite composite) {
      CollectionVersion before = documents.putIfAbsent(composite.docId(), collection);
      isOther |= before != null && !isSame(before, collection);
    }
    if (isOther) {
      throw MergeSource.fault("a commit of another collection");
    }
    return collection;
  }

  /**
   * Finds the collection by the commit's document, because an unknown schema version can belong to
   * any collection.
   */
  private CollectionVersion ofDocument(Block commit) {
    DocId docId = document(commit);
    if (docId == null) {
      return requested;
    }
    CollectionVersion known = documents.get(docId);
    if (known != null) {
      return known;
    }
    boolean isFirst = commit.delta() instanceof Delta.Composite && commit.heads().isEmpty();
    if (commits.tip(requested, docId).isPresent()
        || isFirst && new DocIdVerifier(context, requested).isOf(docId, commit)) {
      return requested;
    }
    return commits.collectionOf(docId).map(this::active).orElseThrow(() -> unknown(commit));
  }

  /**
   * Creates the error for an unknown collection. A document that was applied to a wrong collection
   * would be missing from its own.
   */
  private static DefraException unknown(Block commit) {
    return new DefraException(
        ErrorCode.COLLECTION_NOT_FOUND,
        "collection not found",
        "VersionID",
        commit.delta().schemaVersionId());
  }

  /**
   * Returns the commit's document. A collection's commit links to a commit of the changed document.
   */
  private @Nullable DocId document(Block commit) {
    if (commit.delta() instanceof Delta.Collection) {
      return commit.links().isEmpty()
          ? null
          : CommitAccess.docId(
              context.source().requireBlock(commit.links().getFirst().cid()).delta());
    }
    return CommitAccess.docId(commit.delta());
  }

  private CollectionVersion active(String collectionId) {
    return collectionId.equals(requested.collectionId())
        ? requested
        : MergeQueue.collection(catalog, collectionId);
  }

  private static boolean isSame(CollectionVersion one, CollectionVersion other) {
    return one.collectionId().equals(other.collectionId());
  }
}
