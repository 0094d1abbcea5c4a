package io.defradb.replication.protocol.fieldkey;

import io.defradb.dag.EncryptionBlock;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.protocol.fieldkey.KeyMessages.Listing;
import io.defradb.replication.protocol.fieldkey.KeyMessages.SentKey;
import io.defradb.replication.protocol.rpc.RpcException;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Requests keys from peers and stores them. Thread-safe and non-blocking. */
record KeyClient(KeyContext context) {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Limits the keys of one search by DocID. The periodic search finds the remaining keys. */
  private static final int DOCUMENT_KEYS_MAX = 10_000;

  /**
   * Returns the keys that a peer gives to this node. Fails if a connected peer does not respond.
   */
  CompletableFuture<List<SentKey>> request(PeerId peer, String collectionId, List<Cid> keys) {
    CompletableFuture<List<SentKey>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (int i = 0;
        i < keys.size() && context.host().isConnected(peer);
        i += KeyMessages.ITEMS_MAX) {
      List<Cid> page = keys.subList(i, Math.min(keys.size(), i + KeyMessages.ITEMS_MAX));
      all = all.thenCompose(found -> addPage(peer, collectionId, page, found));
    }
    return all.exceptionallyCompose(failure ->
        RpcException.isUnknownMethod(failure)
            ? CompletableFuture.completedFuture(List.of())
            : CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<List<SentKey>> addPage(
      PeerId peer, String collectionId, List<Cid> page, List<SentKey> found) {
    var request =
        new Listing(collectionId, page.stream().map(cid -> Bytes.wrap(cid.toBytes())).toList());
    return context
        .client()
        .call(peer, FieldKeyExchange.REQUEST, request.encode(), TIMEOUT)
        .thenApplyAsync(
            response -> {
              Set<Cid> requested = new HashSet<>(page);
              KeyMessages.decode(response).stream()
                  .filter(key ->
                      requested.remove(key.cid()) && DocumentKey.uuid(key.block().docId()) != null)
                  .forEach(found::add);
              return found;
            },
            context.workers());
  }

  /** Stores the new keys that this node accepts from a peer, and returns their documents. */
  Set<DocId> keep(
      Transaction transaction, CollectionVersion collection, PeerId sender, List<SentKey> keys) {
    FieldKeys stored = FieldKeys.of(transaction, collection);
    List<EncryptionBlock> accepted =
        keys.stream()
            .filter(key ->
                stored.find(key.cid()).isEmpty()
                    && context
                        .rights(transaction, sender, collection)
                        .acceptKey(key.block().docId(), key.provenance()))
            .map(SentKey::block)
            .toList();
    transaction.merger().keepFieldKeys(collection, accepted);
    return accepted.stream().map(EncryptionBlock::docId).collect(Collectors.toSet());
  }

  /** Fetches the missing keys of some documents. */
  CompletableFuture<Boolean> fetchDocuments(
      List<PeerId> peers, String collectionId, Collection<DocId> docIds) {
    return context
        .read(
            collectionId,
            (transaction, collection) -> {
              FieldKeys keys = FieldKeys.of(transaction, collection);
              return docIds.stream()
                  .flatMap(docId -> keys.missing(docId, DOCUMENT_KEYS_MAX).stream())
                  .limit(DOCUMENT_KEYS_MAX)
                  .toList();
            })
        .thenCompose(missing -> fetch(peers, collectionId, missing));
  }

  /**
   * Requests keys of applied commits from one peer after another. Returns whether any has arrived.
   */
  CompletableFuture<Boolean> fetch(
      List<PeerId> peers, String collectionId, List<FieldKeys.Missing> missing) {
    CompletableFuture<Boolean> hasArrived = CompletableFuture.completedFuture(false);
    for (PeerId peer : missing.isEmpty() ? List.<PeerId>of() : peers) {
      hasArrived =
          hasArrived.thenCompose(
              earlier -> fetch(peer, collectionId, missing).thenApply(now -> earlier || now));
    }
    return hasArrived;
  }

  private CompletableFuture<Boolean> fetch(
      PeerId peer, String collectionId, List<FieldKeys.Missing> missing) {
    return context
        .read(collectionId, (transaction, collection) -> wanted(transaction, collection, missing))
        .thenCompose(keys -> request(peer, collectionId, keys))
        .thenApplyAsync(
            keys -> !keys.isEmpty() && store(peer, collectionId, keys), context.workers())
        .exceptionally(failure -> {
          LOG.atWarn()
              .addKeyValue("Peer", peer)
              .addKeyValue("Error", failure.getMessage())
              .log("Fetching the keys of fields failed");
          return false;
        });
  }

  private List<Cid> wanted(
      Transaction transaction, CollectionVersion collection, List<FieldKeys.Missing> missing) {
    FieldKeys keys = FieldKeys.of(transaction, collection);
    return missing.stream()
        .filter(it ->
            keys.find(it.key()).isEmpty()
                && context.mayRequest(transaction, collection, it.docId(), it.field()))
        .map(FieldKeys.Missing::key)
        .toList();
  }

  /** Stores the keys of evicted documents, whose history returns without a check of its rights. */
  void keepReturning(PeerId peer, String collectionId, List<SentKey> keys) {
    List<SentKey> returning =
        context
            .database()
            .read(transaction ->
                keys.stream().filter(key -> isEvicted(transaction, collectionId, key)).toList());
    if (!returning.isEmpty()) {
      ConflictRetry.OWN.execute(() -> storeOnce(peer, collectionId, returning));
    }
  }

  private static boolean isEvicted(Transaction transaction, String collectionId, SentKey key) {
    String id = MergeQueue.collection(transaction.catalog(), collectionId).collectionId();
    return transaction.markers().of(id, key.block().docId()).eviction() != null;
  }

  private boolean store(PeerId peer, String collectionId, List<SentKey> keys) {
    Set<DocId> opened = ConflictRetry.OWN.run(() -> storeOnce(peer, collectionId, keys));
    var _ = announce(context.peers(), collectionId, opened);
    return !opened.isEmpty();
  }

  private Set<DocId> storeOnce(PeerId peer, String collectionId, List<SentKey> keys) {
    try (Transaction transaction = context.database().begin(new Origin.Remote(peer.toString()))) {
      CollectionVersion collection = MergeQueue.collection(transaction.catalog(), collectionId);
      // A block can name the key of another document, whose rights are unknown until it is stored.
      List<SentKey> known =
          keys.stream()
              .filter(key ->
                  transaction.commits().tip(collection, key.block().docId()).isPresent()
                      || isEvicted(transaction, collectionId, key))
              .toList();
      Set<DocId> opened = keep(transaction, collection, peer, known);
      transaction.commit();
      return opened;
    }
  }

  /** Tells each peer for which of the documents it can request keys. Never fails. */
  CompletableFuture<Void> announce(
      List<PeerId> peers, String collectionId, Collection<DocId> docIds) {
    return CompletableFuture.allOf(
        peers.stream()
            .filter(_ -> !docIds.isEmpty())
            .map(peer -> announce(context.gate().access(peer), collectionId, docIds))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Bytes> announce(
      PeerAccess peer, String collectionId, Collection<DocId> docIds) {
    return peer.proveUnlessMember()
        .thenCompose(identity ->
            peer.readAs(
                identity,
                view ->
                    view.fieldRights(collectionId).stream()
                        .flatMap(rights -> docIds.stream().filter(rights::mayReadSecret))
                        .limit(KeyMessages.ITEMS_MAX)
                        .map(docId -> Bytes.utf8(docId.text()))
                        .toList()))
        .thenCompose(items ->
            items.isEmpty()
                ? CompletableFuture.completedFuture(Bytes.EMPTY)
                : context
                    .client()
                    .callWithin(
                        peer.peer(),
                        FieldKeyExchange.NOTICE,
                        new Listing(collectionId, items).encode(),
                        TIMEOUT))
        .exceptionally(unreachable -> Bytes.EMPTY) // the peer also searches by itself
        .toCompletableFuture();
  }
}
