package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.libp2p.peer.Envelope;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The interface through which the gossipsub router sends published messages, subscription changes
 * and control messages, such as GRAFT and PRUNE, to peers. Called while the router is deciding, so
 * implementations must not call it back.
 */
interface GossipOutput {
  void announce(PeerId peer, SubscriptionChange change);

  void send(PeerId peer, SignedMessage message);

  void graft(PeerId peer, String topic);

  void prune(PeerId peer, Prune prune);

  void ihave(PeerId peer, IHave ids);

  void iwant(PeerId peer, List<Bytes> ids);

  void idontwant(PeerId peer, Bytes id);

  /** Handles peers of the same topic that {@code teller} named when it pruned this host. */
  void meet(PeerId teller, List<Prune.PrunedPeer> peers);

  /** Called when a peer has sent its subscriptions for the first time. */
  void arrived(PeerId peer, Set<String> topics);

  /** Returns the signed record of the peer, for forwarding. */
  Optional<Envelope> signedRecord(PeerId peer);
}
