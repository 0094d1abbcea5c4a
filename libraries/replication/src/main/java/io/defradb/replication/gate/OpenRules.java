package io.defradb.replication.gate;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;

/**
 * The rules of a node that is open to every peer. Only policies protect documents, and the filters
 * of the sharing select what is listed and pushed.
 */
public record OpenRules(Sharing sharing, Admission admission, FlowSettings flows)
    implements PeerRules {
  /** Shares every collection with every peer, as far as policies allow. */
  public static final OpenRules DEFAULT =
      new OpenRules(Sharing.ALL, Admission.OPEN, FlowSettings.DEFAULT);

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
    return new OpenView(subject, this);
  }

  @Override
  public boolean exchangesRights(PeerId peer) {
    return true;
  }

  @Override
  public boolean allowsBroadcast() {
    return true;
  }

  @Override
  public boolean changesUnlogged() {
    return false;
  }
}
