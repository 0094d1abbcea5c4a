package io.defradb.fleet.service;

import io.defradb.db.account.PendingDocuments;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the members that lack overdue changes of a hub, according to this hub and the connected
 * hubs. A device lacks them if the hub from which it receives lacks them. Reads the store.
 */
final class HubDelays {
  private final FleetState state;
  private final Membership membership;
  private final List<Delay> delays = new ArrayList<>();

  /** Says that the hub {@code receiver} lacks a part of the backlog that {@code sender} reports. */
  private record Delay(String sender, String receiver, long backlog, MemberAccount account) {}

  /** Reads the reports. Without {@code own}, it finds only the lacking changes of other hubs. */
  HubDelays(FleetState state, Membership membership, @Nullable MemberReport own) {
    this.state = state;
    this.membership = membership;
    for (Charter.CharterHub hub : state.charter().hubs()) {
      if (hub.peer().equals(state.self())) {
        Optional.ofNullable(own).ifPresent(report -> add(hub.name(), report));
      } else if (membership.sessions().isConnected(hub.peer())) {
        membership.report(state, hub.peer()).ifPresent(report -> add(hub.name(), report));
      }
    }
  }

  private void add(String sender, MemberReport report) {
    MemberAccount account = report.account();
    for (Charter.CharterHub hub : state.charter().hubs()) {
      if (account.hubsBehind().contains(hub.peer().toString())) {
        delays.add(new Delay(sender, hub.name(), report.backlog(), account));
      }
    }
  }

  /** Returns a sentence for each hub whose changes a member lacks. */
  List<String> of(Member member) {
    boolean isHub = state.isHub(member.peer());
    return delays.stream()
        .filter(delay -> isHub ? delay.receiver.equals(member.name()) : affects(delay, member))
        .map(delay ->
            (isHub ? "it" : "its hub " + delay.receiver)
                + " has lacked changes of "
                + delay.sender
                + " for over a minute")
        .toList();
  }

  /** Returns the first sentence for a peer; empty if it has none, or is no device. */
  String ofDevice(PeerId peer) {
    return membership
        .registry()
        .find(peer)
        .filter(device -> !state.isHub(peer))
        .flatMap(device -> of(device.member()).stream().findFirst())
        .orElse("");
  }

  private boolean affects(Delay delay, Member device) {
    List<PendingDocuments> parts = delay.account.pending();
    boolean isPartial = parts.stream().mapToLong(PendingDocuments::count).sum() < delay.backlog;
    return membership
            .report(state, device.peer())
            .map(MemberReport::account)
            .filter(account -> account.source().equals(delay.receiver))
            .isPresent()
        && (isPartial || parts.stream().anyMatch(part -> receives(device, part.collection())));
  }

  private boolean receives(Member device, String collection) {
    return state
        .description()
        .flatMap(it -> it.access(device.role(), device.name(), device.labels(), collection).down())
        .isPresent();
  }
}
