package io.defradb.replication.rights;

import io.defradb.acp.RightsStore;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.DocumentSources;
import io.defradb.replication.Sharing;
import io.defradb.replication.replicator.ReplicatorTargets;
import io.defradb.replication.scope.Scope;
import io.defradb.replication.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides which rights are exchanged with each peer. In a fleet, {@link Sharing} decides. Outside,
 * a node offers what its trusted replicators push, and accepts a document's rights from its {@link
 * DocumentSources} and from the targets of these replicators. Thread-safe.
 */
record RightsPeers(Scopes scopes, PeerId self) {
  /** Returns the active collections whose rights this node stores, sorted by name. */
  static List<CollectionVersion> protectedCollections(Transaction transaction) {
    if (transaction.access().isExternal()) {
      return List.of();
    }
    return transaction.catalog().active().stream()
        .filter(collection -> collection.policy() != null && !collection.isView())
        .toList();
  }

  FieldRights fields(Transaction transaction, CollectionVersion collection) {
    return new FieldRights(scopes, self, transaction, collection);
  }

  boolean isFleet() {
    return scopes.isEnforced();
  }

  /** Returns whether any rights of the peer may be accepted. */
  boolean shares(PeerId peer) {
    return !isFleet() || scopes.sharesRights(peer);
  }

  boolean accepts(PeerId peer, CollectionVersion collection) {
    return shares(peer) && scopes.sharing().admission().receives(peer, collection);
  }

  /** Returns an active collection with a policy if its rights are accepted from the peer. */
  Optional<CollectionVersion> accepted(Transaction transaction, PeerId peer, String collectionId) {
    return transaction
        .catalog()
        .activeById(collectionId)
        .filter(collection -> !transaction.access().isExternal())
        .filter(collection -> collection.policy() != null && accepts(peer, collection));
  }

  /** Returns whether a node decides on owners, and may change the rights of every document. */
  boolean isAuthority(PeerId peer) {
    return isFleet() && scopes.sharing().isAuthority(peer);
  }

  /** Returns the offers of all collections whose rights are sent to a peer, by collection ID. */
  SortedMap<String, Offer> offers(Transaction transaction, PeerId peer) {
    SortedMap<String, Offer> offers = new TreeMap<>();
    for (CollectionVersion collection : protectedCollections(transaction)) {
      offer(transaction, peer, collection)
          .ifPresent(offer -> offers.put(collection.collectionId(), offer));
    }
    return offers;
  }

  private Optional<Offer> offer(
      Transaction transaction, PeerId peer, CollectionVersion collection) {
    String id = collection.collectionId();
    if (!isFleet()) {
      return ReplicatorTargets.describeTrust(transaction, peer, id)
          .map(
              trust ->
                  new Offer(
                      collection,
                      trust,
                      docId -> ReplicatorTargets.areTrusted(transaction, peer, id, docId)));
    }
    if (!shares(peer) || !scopes.sharing().includes(peer, collection)) {
      return Optional.empty();
    }
    Scope scope = scopes.of(transaction, peer, id);
    return Optional.of(
        new Offer(
            collection,
            scope.filter(),
            docId ->
                scope.lastSharedSeq(docId) > 0 || isCreator(transaction, peer, collection, docId)));
  }

  /** Returns whether a peer may change the relationships to a document on behalf of its users. */
  boolean mayChangeRights(
      Transaction transaction, PeerId peer, CollectionVersion collection, DocId docId) {
    return (mayChange(transaction, peer, collection, docId)
            && wasWritable(transaction, peer, collection, docId))
        || (!isFleet()
            && ReplicatorTargets.areTrusted(transaction, peer, collection.collectionId(), docId));
  }

  /** Returns whether a peer may change a document on behalf of its users. */
  boolean mayChange(
      Transaction transaction, PeerId peer, CollectionVersion collection, DocId docId) {
    if (!isFleet()) {
      return DocumentSources.contains(transaction.local(), peer, collection.collectionId(), docId);
    }
    return accepts(peer, collection)
        && (isAuthority(peer)
            || isCreator(transaction, peer, collection, docId)
            || scopes.of(transaction, peer, collection.collectionId()).lastSharedSeq(docId) > 0);
  }

  /** Returns whether a document is or was within the filter that limits a peer's writes. */
  private boolean wasWritable(
      Transaction transaction, PeerId peer, CollectionVersion collection, DocId docId) {
    return !scopes.sharing().admission().filtersWrites(peer)
        || isCreator(transaction, peer, collection, docId)
        || scopes
            .sharing()
            .admission()
            .writtenFilter(peer, collection, "")
            .filter(
                filter -> scopes.matching(transaction, collection, filter).lastSharedSeq(docId) > 0)
            .isPresent();
  }

  private static boolean isCreator(
      Transaction transaction, PeerId peer, CollectionVersion collection, DocId docId) {
    RightsStore.Ownership ownership = transaction.rights().ownership(collection, docId);
    return ownership != null && ownership.creator().equals(peer.toString());
  }
}
