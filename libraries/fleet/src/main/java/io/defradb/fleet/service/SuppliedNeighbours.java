package io.defradb.fleet.service;

import io.defradb.db.erasure.PeerRecords;
import io.defradb.fleet.flow.Flows;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.peer.PeerId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * On a device, finds the revoked neighbours that may have fetched changes which no hub had at their
 * revocation. The device reports them, because it cannot name them in the receipt of an erasure if
 * it is revoked first. Thread-safe; its methods use the store.
 */
final class SuppliedNeighbours {
  private final FleetStore store;
  private final Flows flows;
  private final Set<PeerId> found = new TreeSet<>();

  SuppliedNeighbours(FleetStore store, Flows flows) {
    this.store = store;
    this.flows = flows;
    store.list(FleetStore.Table.SUPPLIED).forEach(fields -> found.add(fields.peer("peer")));
  }

  /** Returns their peer IDs. Call it after a revocation, before the backlog is delivered. */
  synchronized List<String> find(FleetState state) {
    if (!state.isHub() && !state.revocations().all().isEmpty()) {
      long end = store.database().read(transaction -> transaction.log().newestSeq());
      store
          .database()
          .read(transaction -> new PeerRecords(transaction.local()).contacts())
          .forEach((id, contact) -> {
            PeerId peer = PeerId.parse(id);
            long seq = contact.lastSeq() == PeerRecords.CONNECTED ? end : contact.lastSeq();
            if (state.isRevoked(peer) && !found.contains(peer) && !flows.isPushed(seq)) {
              add(peer);
            }
          });
    }
    return found.stream().map(PeerId::toString).toList();
  }

  private void add(PeerId peer) {
    found.add(peer);
    Fields fields = new Fields().put("peer", peer);
    // The hub must get a report from a device with a full disk, too.
    store.writeUnlessFull(
        List.of(new FleetStore.Change(FleetStore.Table.SUPPLIED, peer.bytes(), fields)));
  }
}
