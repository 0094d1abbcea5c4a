package io.defradb.fleet.service;

import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.ListedPeer;
import io.defradb.fleet.hub.MemberHistory;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.RootKey;
import io.defradb.fleet.hub.Roster;
import io.defradb.fleet.peer.HelloProtocol;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.peer.Presence;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.service.LinkServices;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Computes the status of the fleet's members from what this node knows. Reads the store. */
record StatusView(
    Membership membership,
    HelloProtocol hello,
    RootKey rootKey,
    Reporter reporter,
    LinkServices links) {

  FleetStatus read(FleetState state) {
    List<MemberStatus> members = new ArrayList<>();
    MemberReport report = reporter.current(state);
    if (state.isHub()) {
      var hubDelays = new HubDelays(state, membership, report);
      new Roster(state, membership.registry())
          .byName()
          .forEach((name, member) -> {
            List<String> delays = hubDelays.of(member);
            members.add(
                member.peer().equals(state.self())
                    ? own(state, report, delays)
                    : other(state, name, member, delays));
          });
      addFormerHubs(state, members);
      addListed(state, members);
      addRejected(state, members);
    } else {
      members.add(own(state, report, reporter.hubDelay().stream().toList()));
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

  private MemberStatus own(FleetState state, MemberReport report, List<String> delays) {
    Member self = state.member().orElse(new Member("", state.self(), "", "", Map.of()));
    String hub =
        state.isHub()
            ? self.name()
            : FlowPlans.usedHub(
                    state, self, report, each -> membership.sessions().isConnected(each.peer()))
                .orElse("");
    boolean isRevoked = state.member().isEmpty() || hello.isSelfRevoked();
    Signed<Certificate> certificate = state.certificate();
    Health health =
        Health.of(state, !hub.isEmpty(), report, membership.acknowledged(state.self()), delays);
    return new MemberStatus(
        self.name(),
        self.peer().toString(),
        self.role(),
        self.labels(),
        state.group(self).orElse(""),
        isRevoked ? MemberStatus.State.REVOKED : health.state(),
        hub,
        hub.isEmpty() ? null : membership.clock().instant(),
        certificate == null ? null : certificate.value().expiry(),
        health.report(),
        health.findings());
  }

  private MemberStatus other(FleetState state, String name, Member member, List<String> hubDelays) {
    PeerId peer = member.peer();
    Optional<RegisteredDevice> device = membership.registry().find(peer);
    Optional<RegisteredDevice.Contact> contact = membership.contact(state, peer);
    List<Presence> presences = membership.presences(state, peer);
    MemberReport report = contact.map(RegisteredDevice.Contact::report).orElse(null);
    if (report != null && state.isRevoked(peer)) {
      // Its problems could never end. The entries of its account stay until they are acknowledged.
      report = report.with(List.of(), List.of(), report.account());
    }
    List<String> delays = new ArrayList<>(hubDelays);
    contact.flatMap(last -> staleness(last, presences)).ifPresent(delays::add);
    if (presences.stream().anyMatch(Presence::isCongested)) {
      delays.add(
          "its reports arrive late, so changes may be overdue; its link is saturated or has just broken, or its hub cannot store them");
    }
    if (membership.hasOtherDescription(state, peer)) {
      delays.add(
          "it follows a description that this hub lacks; if a revoked hub has signed it, apply the newest file");
    }
    Health health =
        Health.of(state, !presences.isEmpty(), report, membership.acknowledged(peer), delays);
    List<String> findings = new ArrayList<>(health.findings());
    membership
        .registry()
        .history(peer)
        .map(MemberHistory::lateContact)
        .map(until ->
            "after its revocation, it may have read and written at a hub that did not know of it, until "
                + until)
        .ifPresent(findings::add);
    MemberStatus.State summary;
    if (state.isRevoked(peer)) {
      summary = MemberStatus.State.REVOKED;
    } else if (isCloned(presences)) {
      summary = MemberStatus.State.CLONED;
    } else {
      summary = health.state();
    }
    return new MemberStatus(
        name,
        peer.toString(),
        member.role(),
        member.labels(),
        state.group(member).orElse(""),
        summary,
        FlowPlans.usedHub(
                state,
                member,
                report,
                hub -> presences.stream().anyMatch(each -> each.hub().equals(hub.name())))
            .or(() -> contact.map(RegisteredDevice.Contact::hub))
            .orElse(""),
        presences.isEmpty()
            ? contact.map(RegisteredDevice.Contact::time).orElse(null)
            : membership.clock().instant(),
        device.map(each -> each.certificate().expiry()).orElse(null),
        health.report(),
        findings);
  }

  /** Returns a sentence if the last report says nothing about a connected member's present. */
  private Optional<String> staleness(RegisteredDevice.Contact contact, List<Presence> presences) {
    Instant reported = contact.reported();
    boolean isStale =
        Reporter.isStale(contact.report(), Duration.between(reported, membership.clock().instant()))
            || presences.stream()
                .allMatch(it -> it.since().getEpochSecond() > reported.getEpochSecond());
    return isStale
        ? Optional.of("it is connected, but its last report is from " + reported)
        : Optional.empty();
  }

  /**
   * Adds the revoked hubs whose last reports have entries that are not acknowledged, or that had
   * late contacts.
   */
  private void addFormerHubs(FleetState state, List<MemberStatus> members) {
    for (MemberHistory history : membership.registry().histories()) {
      if (history.contact() != null && state.isRevoked(history.peer())) {
        String name = history.name();
        boolean isTaken = members.stream().anyMatch(member -> member.name().equals(name));
        MemberStatus former =
            other(
                state,
                isTaken ? name + "~" + Roster.suffix(history.peer()) : name,
                new Member(name, history.peer(), "", Hub.ROLE, Map.of()),
                List.of());
        if (history.lateContact() != null
            || Optional.ofNullable(former.report())
                .map(MemberReport::account)
                .filter(account -> !account.entries().isEmpty())
                .isPresent()) {
          members.add(former);
        }
      }
    }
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
        .forEach((name, attempt) -> {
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
                  Joining.report("", problem),
                  List.of()));
        });
  }

  /** Adds the listed peers, of which this hub knows only its own connections and pushes. */
  private void addListed(FleetState state, List<MemberStatus> members) {
    String hub = state.member().map(Member::name).orElse("");
    for (ListedPeer peer : state.description().map(Description::peers).orElse(List.of())) {
      boolean isConnected = membership.host().isConnected(peer.id());
      Health health = Health.ofListed(isConnected, links.pushProblems(peer.id()));
      members.add(
          new MemberStatus(
              peer.name(),
              peer.id().toString(),
              peer.role(),
              peer.labels(),
              "",
              health.state(),
              isConnected ? hub : "",
              isConnected ? membership.clock().instant() : null,
              null,
              null,
              health.findings()));
    }
  }
}
