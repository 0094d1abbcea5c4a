package io.defradb.fleet.peer;

import io.defradb.fleet.MemberReport;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.Registry;
import io.defradb.fleet.rights.MemberDirectory;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.clone.ClonedPeers;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The state that the protocols between members share.
 *
 * @param workers run the tasks that verify signatures or use the store
 */
public record Membership(
    Host host,
    Executor workers,
    InstantSource clock,
    FleetRecords records,
    Registry registry,
    MemberDirectory directory,
    ClonedPeers clones,
    Sessions sessions) {
  /** Returns this node's name; empty if it is not a member. */
  String name() {
    return records.state().flatMap(FleetState::member).map(Member::name).orElse("");
  }

  /** Returns the connection of a member to this hub. */
  Optional<Presence> presence(PeerId peer) {
    return sessions
        .newest(peer)
        .map(session -> session.presenceAt(name(), clones.problem(peer).isPresent()));
  }

  /** Returns the connections of a member to this hub and to the hubs that are connected to it. */
  public List<Presence> presences(FleetState state, PeerId peer) {
    List<Presence> found = new ArrayList<>();
    presence(peer).ifPresent(found::add);
    for (Charter.CharterHub hub : state.charter().hubs()) {
      sessions.newest(hub.peer()).map(session -> session.presences.get(peer)).ifPresent(found::add);
    }
    return found;
  }

  /** On a hub, records that a member has sent a message or has disconnected. */
  void recordContact(PeerId peer, @Nullable MemberReport report) {
    FleetState state = records.require();
    if (state.isHub() && state.isHub(peer)) {
      sessions.recordHubContact(peer, name(), clock.instant(), report);
    } else if (state.isHub()) {
      registry.recordContact(peer, name(), clock.instant(), report);
    }
  }

  /** On a hub, returns a new certificate if the certificate of a session's device is outdated. */
  @Nullable SignedRecord renew(Session session) {
    FleetState state = records.require();
    RegisteredDevice device = registry.find(session.peer()).orElse(null);
    if (!state.isHub() || state.isHub(session.peer()) || device == null) {
      return null;
    }
    Signed<Certificate> current = session.certificate;
    if (current != null
        && state.isHub(current.record().issuer())
        && current.value().serial() >= device.certificate().serial()
        && !current.value().needsRenewal(clock.instant())) {
      return null;
    }
    var next = Certificate.issue(device.member(), device.certificate().serial(), clock.instant());
    SignedRecord record =
        records.sign(
            SignedRecord.Kind.CERTIFICATE, state.charter().fleetId(), next.toFields().encode());
    registry.merge(List.of(new RegisteredDevice(next, device.invitation(), null)));
    session.certificate = Signed.decode(record, Certificate::decode);
    return record;
  }
}
