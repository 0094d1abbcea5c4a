package io.defradb.replication.fieldkey;

import io.defradb.acp.Principal;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.fieldkey.KeyMessages.Listing;
import io.defradb.replication.fieldkey.KeyMessages.SentKey;
import io.defradb.replication.rights.FieldRights;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Gives peers the keys that they may read, and notifies them of such keys. Thread-safe. */
record KeyServer(KeyContext context) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Responds to a request. A key that is denied looks like a key that this node lacks. */
  CompletionStage<Bytes> respond(PeerId peer, Listing request) {
    return context
        .identity(peer)
        .thenCompose(
            identity ->
                context.read(
                    request.collectionId(), rights -> readable(rights, peer, identity, request)))
        .thenApply(KeyMessages::encode);
  }

  private static List<SentKey> readable(
      FieldRights rights, PeerId peer, Principal identity, Listing request) {
    FieldKeys keys = FieldKeys.of(rights.transaction(), rights.collection());
    List<SentKey> readable = new ArrayList<>();
    for (Bytes item : request.items()) {
      Cid cid = Cid.fromBytes(item.toArray());
      keys.find(cid)
          .filter(
              key ->
                  rights.mayRead(
                          peer, identity, key.docId(), Objects.requireNonNull(key.fieldName()))
                      || ((keys.isOwn(cid) || !keys.hasThirdParty(key.docId()))
                          && rights.isHomeOfCopy(identity, key.docId())))
          .ifPresent(key -> readable.add(new SentKey(key, rights.provenance(key.docId()))));
    }
    return readable;
  }

  /** Tells each connected peer for which of the documents it can request keys. Never fails. */
  CompletableFuture<Void> announce(String collectionId, Collection<DocId> docIds) {
    List<PeerId> peers = docIds.isEmpty() ? List.of() : context.peers();
    return CompletableFuture.allOf(
        peers.stream()
            .map(peer -> announce(peer, collectionId, docIds))
            .toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Bytes> announce(
      PeerId peer, String collectionId, Collection<DocId> docIds) {
    return context
        .identity(peer)
        .thenCompose(
            identity ->
                context.read(collectionId, rights -> opened(rights, peer, identity, docIds)))
        .thenCompose(
            items ->
                items.isEmpty()
                    ? CompletableFuture.completedFuture(Bytes.EMPTY)
                    : context
                        .client()
                        .callWithin(
                            peer,
                            FieldKeyExchange.NOTICE,
                            new Listing(collectionId, items).encode(),
                            TIMEOUT))
        .exceptionally(unreachable -> Bytes.EMPTY) // the peer also searches by itself
        .toCompletableFuture();
  }

  private static List<Bytes> opened(
      FieldRights rights, PeerId peer, Principal identity, Collection<DocId> docIds) {
    List<String> fields =
        rights.collection().fieldPolicies().keySet().stream()
            .filter(rights.collection()::isSecret)
            .toList();
    return docIds.stream()
        .filter(
            docId ->
                fields.stream().anyMatch(field -> rights.mayRead(peer, identity, docId, field)))
        .limit(KeyMessages.ITEMS_MAX)
        .map(docId -> Bytes.utf8(docId.text()))
        .toList();
  }
}
