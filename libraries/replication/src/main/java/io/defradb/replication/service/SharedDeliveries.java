package io.defradb.replication.service;

import io.defradb.db.merge.DeliveryRules;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;

/** Gives the decisions of {@link Sharing} to the database's merge queue. */
record SharedDeliveries(Sharing sharing) implements DeliveryRules {
  @Override
  public boolean isEnforced() {
    return sharing.isEnforced();
  }

  @Override
  public boolean receives(String peerId, CollectionVersion collection) {
    return sharing.receives(PeerId.parse(peerId), collection);
  }

  @Override
  public boolean admitsSigner(String peerId, CollectionVersion collection, String signer) {
    return sharing.admitsSigner(PeerId.parse(peerId), collection, signer);
  }
}
