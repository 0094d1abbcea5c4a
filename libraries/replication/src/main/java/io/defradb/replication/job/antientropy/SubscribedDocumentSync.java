package io.defradb.replication.job.antientropy;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.protocol.docsync.DocumentSync;
import io.defradb.replication.protocol.docsync.PeerHeads;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Polls peers for missed changes of the documents to which this node subscribes, as a fallback for
 * peers without set reconciliation (the head exchange). Each call requests the heads of some
 * documents, and the next call those of the following ones. Documents subscribed one by one do not
 * wait for those of large collections. For one thread at a time.
 */
public final class SubscribedDocumentSync {
  private static final int DOCUMENTS_MAX = 500;
  private static final int PEERS_MAX = 8;

  private final PeerHeads heads;
  private final DocumentSync documentSync;
  private final Supplier<List<PeerId>> peers;

  private final Pass singleDocuments = new Pass(false);
  private final Pass collections = new Pass(true);

  /** The position among the documents of one kind, and among the peers. */
  private static final class Pass {
    private final SubscribedDocumentPages pages;

    /** Increases after each pass, so that the next one begins at other peers. */
    private int firstPeer;

    Pass(boolean isOfCollections) {
      pages = new SubscribedDocumentPages(DOCUMENTS_MAX, isOfCollections);
    }
  }

  /**
   * Creates the service.
   *
   * @param peers returns the connected peers without the head exchange
   */
  public SubscribedDocumentSync(
      PeerHeads heads, DocumentSync documentSync, Supplier<List<PeerId>> peers) {
    this.heads = heads;
    this.documentSync = documentSync;
    this.peers = peers;
  }

  /** Fetches what is missing of the next documents. Call it periodically. Reads the store. */
  public void fetchNext() {
    List<PeerId> asked = peers.get();
    if (asked.isEmpty()) {
      return;
    }
    fetchNext(singleDocuments, asked);
    fetchNext(collections, asked);
  }

  private void fetchNext(Pass pass, List<PeerId> asked) {
    List<DocId> next = documentSync.database().read(pass.pages::next);
    int count = Math.min(asked.size(), PEERS_MAX);
    for (int i = 0; i < count && !next.isEmpty(); i++) {
      request(asked.get((pass.firstPeer + i) % asked.size()), next);
    }
    if (pass.pages.isAtStart()) {
      pass.firstPeer = (pass.firstPeer + count) % asked.size();
    }
  }

  private void request(PeerId peer, List<DocId> requested) {
    var _ =
        heads
            .request(peer, requested)
            .thenAcceptAsync(
                found ->
                    missing(requested, found)
                        .forEach((collection, documents) -> fetch(peer, collection, documents)),
                documentSync.scheduler().workers());
  }

  private void fetch(PeerId peer, CollectionVersion collection, List<DocumentHeads> documents) {
    var _ = documentSync.fetch(peer, collection, documents, Principal.ANONYMOUS);
  }

  /**
   * Returns the requested documents with heads that this node lacks, by collection. The response
   * does not name the collection, so documents unknown to this node are left out.
   */
  private Map<CollectionVersion, List<DocumentHeads>> missing(
      List<DocId> requested, Map<DocId, List<Cid>> found) {
    Map<CollectionVersion, List<DocumentHeads>> missing = new HashMap<>();
    try (Transaction transaction = documentSync.database().begin(true)) {
      for (DocId docId : requested) {
        List<Cid> unknown =
            found.getOrDefault(docId, List.of()).stream()
                .filter(cid -> !transaction.merger().isApplied(cid))
                .toList();
        Optional<String> collectionId =
            unknown.isEmpty() ? Optional.empty() : transaction.commits().collectionOf(docId);
        CollectionVersion collection =
            collectionId.flatMap(transaction.catalog()::activeById).orElse(null);
        if (collection != null) {
          missing
              .computeIfAbsent(collection, _ -> new ArrayList<>())
              .add(DocumentHeads.of(docId, unknown));
        }
      }
    }
    return missing;
  }
}
