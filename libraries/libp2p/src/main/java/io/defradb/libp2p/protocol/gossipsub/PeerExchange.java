package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.Envelope;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerRecord;
import java.util.List;

/**
 * Implements gossipsub's peer exchange: dials the alternative peers suggested in PRUNE messages if
 * they have a valid signed peer record. The number of concurrent dials is limited; peers received
 * beyond it are ignored. Used on the host's event loop only.
 */
final class PeerExchange {
  private final Host host;
  private final int dialsMax;
  private int dials;

  PeerExchange(Host host, int dialsMax) {
    this.host = host;
    this.dialsMax = dialsMax;
  }

  void meet(PeerId teller, List<Prune.PrunedPeer> introduced) {
    AddressReach reach = host.reach(teller);
    for (Prune.PrunedPeer peer : introduced) {
      if (dials >= dialsMax) {
        return;
      }
      try {
        meet(peer, reach);
      } catch (DefraException e) {
        // Invalid peer ID or record: ignore this peer.
      }
    }
  }

  private void meet(Prune.PrunedPeer introduced, AddressReach teller) {
    PeerId id = new PeerId(introduced.peerId());
    boolean isMet = id.equals(host.id()) || host.isConnected(id);
    if (isMet || introduced.signedRecord().isEmpty()) {
      return;
    }
    Envelope envelope = Envelope.decode(introduced.signedRecord());
    PeerRecord signed = PeerRecord.open(envelope);
    if (signed.peer().equals(id)) {
      host.peers().certify(envelope, teller);
      dials++;
      host.connect(new PeerAddresses(id, List.of()))
          .whenComplete((connection, failure) -> host.loop().run(() -> dials--));
    }
  }
}
