package io.defradb.fleet.service;

import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.ListedPeer;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.RootKey;
import io.defradb.fleet.hub.Roster;
import io.defradb.fleet.peer.HelloProtocol;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.peer.Presence;
import io.defradb.fleet.peer.RejectedException;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Computes the status of the fleet's members from what this node knows. Reads the store. */
record StatusView(Membership membership, HelloProtocol hello, RootKey rootKey, Reporter reporter) {
  private static final Duration LAG_MAX = Duration.ofMinutes(1);

  FleetStatus read(FleetState state) {
    List<MemberStatus> members = new ArrayList<>();
    if (state.isHub()) {
      new Roster(state, membership.registry())
          .byName()
          .forEach(
              (name, member) ->
                  members.add(
                      member.peer().equals(state.self())
                          ? own(state)
                          : other(state, name, member)));
      addListed(state, members);
      addRejected(state, members);
    } else {
      members.add(own(state));
    }
    members.sort(Comparator.comparing(MemberStatus::name));
    return new FleetStatus(
        state.description().map(Description::name).orElse(""),
        state.charter().fleetId().toHex(),
        state.member().map(Member::name).orElse(""),
        state.descriptionNumber(),
        rootKey.isPresent(),
        members,
        hello.countRejected());
  }

  private MemberStatus own(FleetState state) {
    Member self = state.member().orElse(new Member("", state.self(), "", "", Map.of()));
    MemberReport report = reporter.current(state);
    String hub =
        state.isHub()
            ? self.name()
            : FlowPlans.preferredHub(
                    state, self, each -> membership.sessions().isConnected(each.peer()))
                .orElse("");
    boolean isRevoked =
        state.isRevoked(state.self())
            || state.member().isEmpty()
            || hello.rejection().filter(RejectedException::isRevocation).isPresent();
    Signed<Certificate> certificate = state.certificate();
    return new MemberStatus(
        self.name(),
        self.peer().toString(),
        self.role(),
        self.labels(),
        state.group(self).orElse(""),
        isRevoked ? MemberStatus.State.REVOKED : health(state, !hub.isEmpty(), report),
        hub,
        hub.isEmpty() ? null : membership.clock().instant(),
        certificate == null ? null : certificate.value().expiry(),
        report);
  }

  private MemberStatus other(FleetState state, String name, Member member) {
    PeerId peer = member.peer();
    Optional<RegisteredDevice> device = membership.registry().find(peer);
    Optional<RegisteredDevice.Contact> contact = membership.contact(state, peer);
    List<Presence> presences = membership.presences(state, peer);
    MemberReport report = contact.map(RegisteredDevice.Contact::report).orElse(null);
    MemberStatus.State summary;
    if (state.isRevoked(peer)) {
      summary = MemberStatus.State.REVOKED;
    } else if (isCloned(presences)) {
      summary = MemberStatus.State.CLONED;
    } else {
      summary = health(state, !presences.isEmpty(), report);
    }
    return new MemberStatus(
        name,
        peer.toString(),
        member.role(),
        member.labels(),
        state.group(member).orElse(""),
        summary,
        FlowPlans.preferredHub(
                state,
                member,
                hub -> presences.stream().anyMatch(each -> each.hub().equals(hub.name())))
            .or(() -> contact.map(RegisteredDevice.Contact::hub))
            .orElse(""),
        presences.isEmpty()
            ? contact.map(RegisteredDevice.Contact::time).orElse(null)
            : membership.clock().instant(),
        device.map(each -> each.certificate().expiry()).orElse(null),
        report);
  }

  private static boolean isCloned(List<Presence> presences) {
    return presences.stream()
        .anyMatch(one -> one.isCloned() || presences.stream().anyMatch(one::overlaps));
  }

  /** Adds the devices that this hub rejects, as their certificates describe them. */
  private void addRejected(FleetState state, List<MemberStatus> members) {
    String hub = state.member().map(Member::name).orElse("");
    membership
        .rejected()
        .byName(new Roster(state, membership.registry()))
        .forEach(
            (name, attempt) -> {
              Member claimed = attempt.claimed();
              String problem =
                  "this hub rejects the device, because only a revoked hub has certified it. If it is yours, run `defradb fleet admit "
                      + name
                      + "`; otherwise revoke it";
              members.add(
                  new MemberStatus(
                      name,
                      claimed.peer().toString(),
                      claimed.role(),
                      claimed.labels(),
                      state.group(claimed).orElse(""),
                      MemberStatus.State.FAILING,
                      hub,
                      attempt.time(),
                      null,
                      Joining.report("", problem)));
            });
  }

  /** Adds the listed peers that are connected to this hub. Nothing is known about the others. */
  private void addListed(FleetState state, List<MemberStatus> members) {
    String hub = state.member().map(Member::name).orElse("");
    for (ListedPeer peer : state.description().map(Description::peers).orElse(List.of())) {
      if (!membership.host().connections(peer.id()).isEmpty()) {
        members.add(
            new MemberStatus(
                peer.name(),
                peer.id().toString(),
                peer.role(),
                peer.labels(),
                "",
                MemberStatus.State.OK,
                hub,
                membership.clock().instant(),
                null,
                null));
      }
    }
  }

  private static MemberStatus.State health(
      FleetState state, boolean isConnected, @Nullable MemberReport report) {
    if (!isConnected) {
      return MemberStatus.State.SILENT;
    }
    if (report != null && !(report.descriptionError().isEmpty() && report.problems().isEmpty())) {
      return MemberStatus.State.FAILING;
    }
    return report == null
            || report.description() < Math.max(1, state.descriptionNumber())
            || report.backlogAge().compareTo(LAG_MAX) > 0
        ? MemberStatus.State.LAGGING
        : MemberStatus.State.OK;
  }
}
