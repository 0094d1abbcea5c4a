package io.defradb.replication.job.retention;

import io.defradb.db.Transaction;
import io.defradb.db.retention.EvictionAudit;
import io.defradb.db.retention.marker.Eviction.Custody;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.reader.WrittenDocuments;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Requests the evicted documents that a hub lists for no filter, because a device has only received
 * them under earlier flows. The hub may not name such documents, so the device names its markers.
 *
 * @param filter conditions as JSON
 */
record UnlistedDocuments(DocumentReturns returns, CollectionVersion collection, String filter) {
  /** The number of markers that one request names. */
  private static final int NAMED_MAX = 1_024;

  /**
   * Brings the documents back, and returns how many of them match. Fails at the first page with a
   * document that cannot return. Reads the store.
   */
  CompletionStage<Long> bringBack() {
    List<PeerAddresses> keepers = returns.keepers(collection);
    return returns.database().read(this::mayBeNarrower)
            && !keepers.isEmpty()
            && returns.listsOwn(keepers.getFirst())
        ? bringBack(keepers, ChainHeads.COLLECTION, 0)
        : CompletableFuture.completedFuture(0L);
  }

  private CompletionStage<Long> bringBack(List<PeerAddresses> keepers, DocId from, long before) {
    List<DocId> named =
        returns
            .database()
            .read(it -> EvictionAudit.marked(it, collection, Custody.KEPT, from, NAMED_MAX));
    if (named.isEmpty()) {
      return CompletableFuture.completedFuture(before);
    }
    var request = new KeeperRequest.Listing(collection.collectionId(), filter, from, named);
    return returns
        .listOwn(keepers.getFirst(), request)
        .thenComposeAsync(
            page ->
                returns
                    .bringBack(collection, page.others(), keepers)
                    .thenComposeAsync(
                        done -> proceed(keepers, request, page, before), returns.workers()),
            returns.workers());
  }

  private CompletionStage<Long> proceed(
      List<PeerAddresses> keepers,
      KeeperRequest.Listing request,
      WrittenDocuments page,
      long before) {
    long count = before + returns.retention().countMatching(collection, filter, page.others());
    DocId next =
        page.next() == null && request.docIds().size() == NAMED_MAX
            ? request.docIds().get(NAMED_MAX - 1)
            : page.next();
    if (next != null && next.compareTo(request.from()) <= 0) {
      throw ChainCodec.fault();
    }
    return next == null
        ? CompletableFuture.completedFuture(count)
        : bringBack(keepers, next, count);
  }

  /** Returns whether the flows have changed, and do not send the whole collection down. */
  private boolean mayBeNarrower(Transaction transaction) {
    var records = new RetentionRecords(transaction, collection);
    return new Forgotten(transaction, collection).readableSince() > 0
        && !records.readable().equals(Optional.of(Sharing.UNFILTERED));
  }
}
