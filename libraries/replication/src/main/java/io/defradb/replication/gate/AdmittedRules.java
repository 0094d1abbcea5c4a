package io.defradb.replication.gate;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;
import java.util.function.Function;

/**
 * The default rules outside a fleet: a peer reads and writes only the collections of its {@link
 * Grant}, and only as far as the open rules allow it.
 *
 * @param allowsBroadcast whether gossip carries commits among the peers with every collection
 */
public record AdmittedRules(
    OpenRules open, Function<PeerId, Grant> grants, Refusals refusals, boolean allowsBroadcast)
    implements PeerRules, Sharing, Admission {

  @Override
  public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {
    return grants.apply(peer).reads().test(collection)
        ? open.sharing().sentFilter(peer, collection)
        : Optional.empty();
  }

  @Override
  public boolean receives(PeerId peer, CollectionVersion collection) {
    return admitsSender(peer, collection) && open.admission().receives(peer, collection);
  }

  @Override
  public boolean admitsOffer(PeerId peer, CollectionVersion collection) {
    return admitsSender(peer, collection) && open.admission().admitsOffer(peer, collection);
  }

  @Override
  public boolean admitsSender(PeerId peer, CollectionVersion collection) {
    return grants.apply(peer).writes().test(collection);
  }

  @Override
  public Optional<String> refusal(PeerId peer, CollectionVersion collection) {
    return grants.apply(peer).covers(collection)
        ? Optional.empty()
        : Optional.of(refusals.add(peer, collection));
  }

  @Override
  public Standing standing(PeerId peer) {
    Standing granted = grants.apply(peer).standing();
    return granted == Standing.FULL && !allowsBroadcast ? Standing.DIRECT : granted;
  }

  @Override
  public boolean needsAdmissions() {
    return true;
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
    return open.flows();
  }

  @Override
  public Members members() {
    return Members.NONE;
  }

  @Override
  public ErasureRules erasure() {
    return new ErasureRules.OfKnownPeers(this::isAdmitted);
  }

  @Override
  public PeerView view(PeerView.Subject subject) {
    return new AdmittedView(subject, this, grants.apply(subject.peer()));
  }

  @Override
  public boolean exchangesRights(PeerId peer) {
    return isAdmitted(peer);
  }

  /** Only a closed node can have a replicator whose target is admitted later. */
  @Override
  public boolean changesUnlogged() {
    return !allowsBroadcast;
  }
}
