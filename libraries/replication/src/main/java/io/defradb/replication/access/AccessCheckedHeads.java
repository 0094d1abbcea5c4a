package io.defradb.replication.access;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.docsync.HeadSource;
import io.defradb.replication.replicator.ReplicatorTargets;
import io.defradb.replication.scope.Scope;
import io.defradb.replication.scope.Scopes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Reads the heads (newest commits) of the documents that a peer requests, and omits documents that
 * the peer may not read. Heads of protected documents are returned only to trusted replicator
 * targets, to their {@link DocumentSources}, and to peers whose identity may read the document. A
 * peer's identity is requested only when a document needs it.
 */
public final class AccessCheckedHeads implements HeadSource {
  private final Database database;
  private final Scopes scopes;
  private final Function<PeerId, CompletionStage<Principal>> identities;
  private final Executor workers;

  /** The heads found; {@code isWhole} is true if none was withheld. */
  private record Found(Map<DocId, List<Cid>> heads, boolean isWhole) {}

  /** Selects the heads of a document that a peer with a scope may learn. */
  @FunctionalInterface
  private interface Selector {
    List<Cid> select(Scope scope, DocId docId, List<Cid> heads);
  }

  /** Creates the reader. For {@code identities} see {@link PeerIdentities#of}. */
  public AccessCheckedHeads(
      Database database,
      Scopes scopes,
      Function<PeerId, CompletionStage<Principal>> identities,
      Executor workers) {
    this.database = database;
    this.scopes = scopes;
    this.identities = identities;
    this.workers = workers;
  }

  @Override
  public CompletionStage<Map<DocId, List<Cid>>> read(PeerId peer, List<DocId> docIds) {
    return select(peer, docIds, Scope::sharedHeads);
  }

  /** Reads heads like {@link #read}, but omits the documents that have left the peer's scope. */
  public CompletionStage<Map<DocId, List<Cid>>> readCurrent(PeerId peer, List<DocId> docIds) {
    return select(peer, docIds, (scope, docId, heads) -> scope.contains(docId) ? heads : List.of());
  }

  /**
   * Reads the heads of documents that the peer has delivered, regardless of its scope. The heads
   * themselves must not be sent.
   */
  public CompletionStage<Map<DocId, List<Cid>>> readDelivered(PeerId peer, List<DocId> docIds) {
    return select(peer, docIds, (scope, docId, heads) -> heads);
  }

  private CompletionStage<Map<DocId, List<Cid>>> select(
      PeerId peer, List<DocId> docIds, Selector selector) {
    return CompletableFuture.supplyAsync(
            () -> find(peer, Principal.ANONYMOUS, docIds, selector), workers)
        .thenCompose(
            open ->
                open.isWhole
                    ? CompletableFuture.completedFuture(open.heads)
                    : identities
                        .apply(peer)
                        .thenApplyAsync(
                            principal -> find(peer, principal, docIds, selector).heads, workers));
  }

  private boolean isShared(Transaction transaction, PeerId peer, String collectionId) {
    Catalog catalog = transaction.catalog();
    return catalog
        .activeById(collectionId)
        .or(() -> catalog.byVersionId(collectionId)) // the first version has the collection's ID
        .map(collection -> scopes.sharing().includes(peer, collection))
        .orElse(!scopes.isEnforced());
  }

  private Found find(PeerId peer, Principal principal, List<DocId> docIds, Selector selector) {
    Map<DocId, List<Cid>> found = new LinkedHashMap<>();
    boolean isWhole = true;
    try (Transaction transaction = database.begin(true)) {
      var access = new CommitAccess(transaction, principal);
      for (DocId docId : docIds) {
        CommitReader.DocumentHeads heads = transaction.commits().heads(docId).orElse(null);
        if (heads == null
            || heads.composite().isEmpty()
            || !isShared(transaction, peer, heads.collectionId())) {
          continue;
        }
        List<Cid> shared =
            selector.select(
                scopes.of(transaction, peer, heads.collectionId()), docId, heads.composite());
        if (shared.isEmpty()) {
          continue;
        }
        if (scopes.sharesRights(peer)
            || ReplicatorTargets.areTrusted(transaction, peer, heads.collectionId(), docId)
            || access.isVisible(docId)
            || DocumentSources.contains(transaction.local(), peer, heads.collectionId(), docId)) {
          found.put(docId, shared);
        } else {
          isWhole = false;
        }
      }
    }
    return new Found(found, isWhole);
  }
}
