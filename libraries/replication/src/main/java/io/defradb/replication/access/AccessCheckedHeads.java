package io.defradb.replication.access;

import io.defradb.acp.Principal;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Sharing;
import io.defradb.replication.docsync.HeadSource;
import io.defradb.replication.replicator.ReplicatorTargets;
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
 * targets and to peers whose identity may read the document. A peer's identity is requested only
 * when a document needs it.
 */
public final class AccessCheckedHeads implements HeadSource {
  private final Database database;
  private final Sharing sharing;
  private final Function<PeerId, CompletionStage<Principal>> identities;
  private final Executor workers;

  /** The heads found; {@code isWhole} is true if none was withheld. */
  private record Found(Map<DocId, List<Cid>> heads, boolean isWhole) {}

  /** Creates the reader. For {@code identities} see {@link PeerIdentities#of}. */
  public AccessCheckedHeads(
      Database database,
      Sharing sharing,
      Function<PeerId, CompletionStage<Principal>> identities,
      Executor workers) {
    this.database = database;
    this.sharing = sharing;
    this.identities = identities;
    this.workers = workers;
  }

  @Override
  public CompletionStage<Map<DocId, List<Cid>>> read(PeerId peer, List<DocId> docIds) {
    return CompletableFuture.supplyAsync(() -> find(peer, Principal.ANONYMOUS, docIds), workers)
        .thenCompose(
            open ->
                open.isWhole
                    ? CompletableFuture.completedFuture(open.heads)
                    : identities
                        .apply(peer)
                        .thenApplyAsync(principal -> find(peer, principal, docIds).heads, workers));
  }

  private boolean isShared(Transaction transaction, String collectionId) {
    return transaction
        .catalog()
        .activeById(collectionId)
        .map(sharing::includes)
        .orElse(sharing == Sharing.ALL);
  }

  private Found find(PeerId peer, Principal principal, List<DocId> docIds) {
    Map<DocId, List<Cid>> found = new LinkedHashMap<>();
    boolean isWhole = true;
    try (Transaction transaction = database.begin(true)) {
      var access = new CommitAccess(transaction, principal);
      for (DocId docId : docIds) {
        CommitReader.DocumentHeads heads = transaction.commits().heads(docId).orElse(null);
        if (heads == null
            || heads.composite().isEmpty()
            || !isShared(transaction, heads.collectionId())) {
          continue;
        }
        if (access.isVisible(docId)
            || ReplicatorTargets.areTrusted(transaction, peer, heads.collectionId(), docId)) {
          found.put(docId, heads.composite());
        } else {
          isWhole = false;
        }
      }
    }
    return new Found(found, isWhole);
  }
}
