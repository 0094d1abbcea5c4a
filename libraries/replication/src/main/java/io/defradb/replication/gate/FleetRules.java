package io.defradb.replication.gate;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;

/**
 * The rules of a member of a fleet. The filters of the sharing are rights: no protocol gives a peer
 * a head, block or key of a document outside them.
 */
public record FleetRules(Sharing sharing, Admission admission, FlowSettings flows, Members members)
    implements PeerRules {
  @Override
  public ErasureRules erasure() {
    return new ErasureRules.OfFleet(members);
  }

  @Override
  public PeerView view(PeerView.Subject subject) {
    return new FleetView(subject, this);
  }

  @Override
  public boolean exchangesRights(PeerId peer) {
    return members.sharesRights(peer);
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
