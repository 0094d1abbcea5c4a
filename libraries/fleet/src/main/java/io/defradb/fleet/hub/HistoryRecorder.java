package io.defradb.fleet.hub;

import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.ListedPeer;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * On a hub, adds to the members' histories what each description and certificate allows them, and
 * notes where the log ended when a member left. Thread-safe.
 */
public final class HistoryRecorder {
  /** Further unrecorded states are skipped, which leaves the histories incomplete. */
  private static final int STATES_MAX = 16;

  private final FleetRecords records;
  private final Registry registry;
  private final FleetStore store;
  private final RestoreGap gap;
  private final Queue<FleetState> states = new ArrayBlockingQueue<>(STATES_MAX);
  private final Map<PeerId, Long> leftSeqs = new ConcurrentHashMap<>();
  private @Nullable FleetState recorded;

  public HistoryRecorder(FleetRecords records, Registry registry, FleetStore store) {
    this.records = records;
    this.registry = registry;
    this.store = store;
    this.gap = new RestoreGap(records.state().filter(FleetState::isHub), registry, store);
    store
        .list(FleetStore.Table.DEPARTURE)
        .forEach(fields -> leftSeqs.put(fields.peer("peer"), fields.number("seq")));
    Runnable queue = () -> records.state().filter(FleetState::isHub).ifPresent(states::offer);
    queue.run();
    records.onChange(queue);
  }

  /** Returns the last entry of this hub's log whose document a member can have got from it. */
  public long leftSeq(PeerId peer) {
    return leftSeqs.getOrDefault(peer, Long.MAX_VALUE);
  }

  public RestoreGap gap() {
    return gap;
  }

  /** Runs a revocation at this hub, and records it. */
  public synchronized void recordRevocation(Runnable revocation) {
    record();
    revocation.run();
    record(true);
  }

  /** Records the changes since the last call. Writes the store. */
  public synchronized void record() {
    record(false);
  }

  private void record(boolean isRevokedHere) {
    for (FleetState state = states.poll(); state != null; state = states.poll()) {
      record(state, isRevokedHere);
    }
    records.state().filter(FleetState::isHub).ifPresent(state -> record(state, isRevokedHere));
  }

  private void record(FleetState state, boolean isRevokedHere) {
    Description description = state.description().orElse(null);
    FleetState last = recorded;
    if (description == null) {
      return;
    }
    List<MemberHistory> changes = new ArrayList<>();
    for (Registry.Certified each : registry.takeCertified()) {
      if (last != null) { // the certificate may be older than a description that is new as well
        changes.add(granted(last, last.description().orElseThrow(), each.member(), each.isNew()));
      }
      changes.add(granted(state, description, each.member(), each.isNew()));
    }
    boolean isChanged = !state.equals(last);
    if (isChanged) {
      long lastNumber = last == null ? -1 : last.descriptionNumber();
      for (Charter.CharterHub hub : state.charter().hubs()) {
        boolean isNew =
            last != null && !last.isHub(hub.peer()) && lastNumber == description.number();
        changes.add(granted(state, description, hub.toMember(), isNew));
      }
      for (ListedPeer peer : description.peers()) {
        boolean isNew =
            lastNumber == description.number() - 1 && registry.history(peer.id()).isEmpty();
        state
            .listed(peer.id())
            .ifPresent(it -> changes.add(granted(state, description, it, isNew)));
      }
      if (last == null || !last.description().equals(state.description())) {
        registry.all().forEach(it -> changes.add(granted(state, description, it.member(), false)));
      }
    }
    registry.mergeHistories(changes);
    if (isChanged) {
      recordDepartures(state, last, isRevokedHere);
    }
    recorded = state;
  }

  /**
   * Returns what a description adds to a member's history.
   *
   * @param isNew whether the member has joined under this description
   */
  private MemberHistory granted(
      FleetState state, Description description, Member member, boolean isNew) {
    MemberHistory blank = MemberHistory.of(member.peer(), member.name());
    long number = description.number();
    if (state.isRevoked(member.peer()) && !isNew && number > 1) {
      return blank;
    }
    boolean isContinued =
        isNew || registry.history(member.peer()).orElse(blank).isComplete(number - 1);
    return blank.withGrants(Grant.of(state, description, member), isContinued ? number : 0);
  }

  private void recordDepartures(
      FleetState state, @Nullable FleetState last, boolean isRevokedHere) {
    Set<PeerId> returned = new TreeSet<>();
    leftSeqs.keySet().stream().filter(it -> !registry.hasLeft(state, it)).forEach(returned::add);
    Map<PeerId, Long> left = new TreeMap<>();
    List<MemberHistory> closed = new ArrayList<>();
    long seq = store.database().read(transaction -> transaction.log().newestSeq());
    for (Signed<Revocation> revocation : state.revocations().all()) {
      PeerId peer = revocation.value().peer();
      if (state.isRevoked(peer) && !leftSeqs.containsKey(peer)) {
        // A restored hub gets its own revocation back, and later the documents from before it.
        boolean isForgotten =
            last != null && !isRevokedHere && revocation.record().issuer().equals(state.self());
        left.put(peer, isForgotten ? Long.MAX_VALUE : seq);
        MemberHistory history = registry.history(peer).orElse(MemberHistory.of(peer, ""));
        closed.add(
            history.isComplete(state.descriptionNumber())
                ? history.withGrants(List.of(), MemberHistory.CLOSED)
                : history);
      }
    }
    if (last != null) {
      for (ListedPeer peer : last.description().orElseThrow().peers()) {
        if (registry.hasLeft(state, peer.id())) {
          left.put(peer.id(), seq);
          registry
              .history(peer.id())
              .filter(history -> history.isComplete(state.descriptionNumber() - 1))
              .ifPresent(
                  history -> closed.add(history.withGrants(List.of(), MemberHistory.CLOSED)));
        }
      }
    }
    registry.mergeHistories(closed);
    List<FleetStore.Change> changes = new ArrayList<>();
    returned.forEach(
        it -> changes.add(new FleetStore.Change(FleetStore.Table.DEPARTURE, it.bytes(), null)));
    left.forEach((peer, end) ->
        changes.add(
            new FleetStore.Change(
                FleetStore.Table.DEPARTURE,
                peer.bytes(),
                new Fields().put("peer", peer).put("seq", end))));
    store.write(changes);
    leftSeqs.keySet().removeAll(returned);
    leftSeqs.putAll(left);
  }
}
