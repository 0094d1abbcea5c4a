package io.defradb.replication.service;

import io.defradb.db.Catalog;
import io.defradb.db.WriteFilter;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.DeliveryRules;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Sharing;
import io.defradb.replication.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/** Gives the decisions of {@link Sharing} to the database's merge queue. */
record SharedDeliveries(Sharing sharing, Scopes scopes, PeerId self) implements DeliveryRules {
  @Override
  public boolean isEnforced() {
    return sharing.isEnforced();
  }

  @Override
  public boolean receives(String peerId, CollectionVersion collection) {
    return sharing.admission().receives(PeerId.parse(peerId), collection);
  }

  @Override
  public boolean admitsSigner(String peerId, CollectionVersion collection, String signer) {
    return sharing.admission().admitsSigner(PeerId.parse(peerId), collection, signer);
  }

  @Override
  public boolean filtersWrites(String peerId) {
    return sharing.admission().filtersWrites(PeerId.parse(peerId));
  }

  /** Returns a filter that no document matches while the author's does not fit the collection. */
  @Override
  public Optional<WriteFilter> writeFilter(
      Origin origin, CollectionVersion collection, String signer, Catalog catalog) {
    PeerId peer = origin instanceof Origin.Remote remote ? PeerId.parse(remote.peerId()) : self;
    Optional<String> json = sharing.admission().writtenFilter(peer, collection, signer);
    if (json.filter(Sharing.UNFILTERED::equals).isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        new WriteFilter(
            json.orElse(""),
            json.flatMap(filter -> scopes.test(collection, filter, catalog))
                .map(DocumentFilter.Test::predicate)
                .orElse(values -> false)));
  }
}
