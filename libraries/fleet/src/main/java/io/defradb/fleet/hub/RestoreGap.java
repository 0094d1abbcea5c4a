package io.defradb.fleet.hub;

import io.defradb.db.erasure.PeerRecords;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.peer.PeerId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * On a hub that was restored from a backup, knows the devices that have not reported since that
 * backup. The hub may have forgotten what they were allowed to read in between. Thread-safe.
 */
public final class RestoreGap {
  private final Registry registry;

  /** The time of each member's last report in the backup. */
  private final Map<PeerId, Instant> reports = new TreeMap<>();

  /**
   * Loads the gap, and records it at the first start after a restore.
   *
   * @param state the hub's state before its network starts; empty on other nodes
   */
  RestoreGap(Optional<FleetState> state, Registry registry, FleetStore store) {
    this.registry = registry;
    store
        .list(FleetStore.Table.RESTORED)
        .forEach(fields -> reports.put(fields.peer("peer"), fields.time("time")));
    if (store.database().read(transaction -> new PeerRecords(transaction.local()).isRestored())) {
      state.stream().flatMap(this::members).forEach(peer -> reports.put(peer, reported(peer)));
      // A full disk leaves the store marked as restored, so the next start repeats this.
      store.writeUnlessFull(reports.entrySet().stream().map(RestoreGap::toChange).toList());
    }
  }

  private Stream<PeerId> members(FleetState state) {
    return Stream.concat(
        Stream.of(state.self()),
        registry.all().stream().map(it -> it.member().peer()).filter(it -> !state.isRevoked(it)));
  }

  private static FleetStore.Change toChange(Map.Entry<PeerId, Instant> report) {
    Fields fields = new Fields().put("peer", report.getKey()).put("time", report.getValue());
    return new FleetStore.Change(FleetStore.Table.RESTORED, report.getKey().bytes(), fields);
  }

  private Instant reported(PeerId peer) {
    return registry
        .find(peer)
        .map(RegisteredDevice::contact)
        .map(RegisteredDevice.Contact::reported)
        .orElse(Instant.EPOCH);
  }

  /** Returns whether this hub was ever restored from a backup. */
  public boolean exists() {
    return !reports.isEmpty();
  }

  /** Returns whether a member was in the backup, and no hub has a later report of it. */
  public boolean hides(PeerId member) {
    return reported(member).equals(reports.get(member));
  }
}
