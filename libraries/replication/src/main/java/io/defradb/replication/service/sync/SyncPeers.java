package io.defradb.replication.service.sync;

import io.defradb.embedded.sync.SyncSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.AdmittedRules;
import io.defradb.replication.gate.Grant;
import io.defradb.replication.gate.LocalPeers;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.Refusals;
import io.defradb.replication.service.LinkServices;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Supplies the rules of a sync outside a fleet. It grants the synced collections to the peers that
 * the application names, and to those on this machine. Thread-safe and non-blocking.
 */
final class SyncPeers {
  private final Set<PeerId> named = ConcurrentHashMap.newKeySet();
  private final Refusals refusals =
      new Refusals(
          (peer, names) -> "call admit(\"" + peer + "\") on the application's SyncBuilder",
          System::nanoTime);
  private final PeerRules rules;
  private volatile Function<PeerId, Grant> local = peer -> Grant.NONE;

  /** Throws for an invalid peer ID in the settings. */
  SyncPeers(SyncSettings settings, OpenRules open) {
    rules =
        settings.admitted().contains(SyncSettings.EVERY_PEER)
            ? open
            : new AdmittedRules(
                open, peer -> named.contains(peer) ? Grant.ALL : local.apply(peer), refusals, true);
    settings.admitted().stream()
        .filter(id -> !id.equals(SyncSettings.EVERY_PEER))
        .forEach(id -> named.add(PeerId.parse(id)));
  }

  /** Call it before the host listens. */
  void attach(LinkServices links) {
    local = new LocalPeers(links.host(), links.database())::grant;
  }

  PeerRules rules() {
    return rules;
  }

  /** Names the peer that responds at an address of the settings, and returns whether it is new. */
  boolean name(PeerId peer) {
    refusals.remove(peer);
    return named.add(peer);
  }

  Refusals refusals() {
    return refusals;
  }
}
