package io.defradb.replication.gate;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/** The rules of a node with {@link AdmittedPeers}: a peer reads and writes only its collections. */
record AdmittedRules(AdmittedPeers peers) implements PeerRules, Sharing, Admission {

  @Override
  public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {
    return receives(peer, collection) ? Optional.of(UNFILTERED) : Optional.empty();
  }

  @Override
  public boolean receives(PeerId peer, CollectionVersion collection) {
    return peers.collectionsOf(peer).contains(collection.name());
  }

  @Override
  public boolean admitsOffer(PeerId peer, CollectionVersion collection) {
    return receives(peer, collection);
  }

  @Override
  public boolean admitsSender(PeerId peer, CollectionVersion collection) {
    return receives(peer, collection);
  }

  @Override
  public Sharing sharing() {
    return this;
  }

  @Override
  public Admission admission() {
    return this;
  }

  @Override
  public FlowSettings flows() {
    return FlowSettings.DEFAULT;
  }

  @Override
  public Members members() {
    return Members.NONE;
  }

  @Override
  public ErasureRules erasure() {
    return ErasureRules.OPEN;
  }

  @Override
  public PeerView view(PeerView.Subject subject) {
    return new AdmittedView(subject, this, peers.collectionsOf(subject.peer()));
  }

  @Override
  public boolean exchangesRights(PeerId peer) {
    return !peers.collectionsOf(peer).isEmpty();
  }

  @Override
  public boolean allowsBroadcast() {
    return false;
  }

  @Override
  public boolean changesUnlogged() {
    return true;
  }
}
