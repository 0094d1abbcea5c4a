package io.defradb.fleet.peer;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.hub.Assignments;
import io.defradb.fleet.hub.InvitationRules;
import io.defradb.fleet.hub.MemberHistory;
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
import io.defradb.replication.protocol.identity.ClonedPeers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The state that the protocols between members share. It decides whether a peer is a member; the
 * checks throw {@code FORBIDDEN} with the reason.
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
    Sessions sessions,
    RejectedDevices rejected) {
  /** Reports are not trusted, so a number that is further ahead is ignored. */
  private static final long LOST_DESCRIPTIONS_MAX = 1_000;

  static final String REVOKED = "the member has been revoked";

  public Assignments assignments() {
    return new Assignments(records, registry, clock);
  }

  /** Returns this node's name; empty if it is not a member. */
  String name() {
    return records.state().flatMap(FleetState::member).map(Member::name).orElse("");
  }

  /** Returns the connection of a member to this hub. */
  public Optional<Presence> presence(PeerId peer) {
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

  /** On a hub, returns the last contact with a device or another hub. */
  public Optional<RegisteredDevice.Contact> contact(FleetState state, PeerId peer) {
    Optional<RegisteredDevice> device = registry.find(peer);
    if (device.isPresent() && !state.isHub(peer)) {
      return device.map(RegisteredDevice::contact);
    }
    RegisteredDevice.Contact reported =
        registry.history(peer).map(MemberHistory::contact).orElse(null);
    return sessions
        .hubContact(peer)
        .filter(time -> reported == null || time.isAfter(reported.time()))
        .map(time -> RegisteredDevice.Contact.after(reported, name(), time, null))
        .or(() -> Optional.ofNullable(reported));
  }

  /** On a hub, returns the last report of a device or another hub. */
  public Optional<MemberReport> report(FleetState state, PeerId peer) {
    return contact(state, peer).map(RegisteredDevice.Contact::report);
  }

  /** Returns the earliest time of this hub's clock at which a hub's clock may have shown a time. */
  public Instant earliestOwnTime(PeerId hub, Instant time) {
    return hub.equals(records.self())
        ? time
        : time.plus(sessions.clockLag(hub).orElse(Presence.CLOCK_MARGIN.negated()));
  }

  /**
   * Returns whether a member follows a description that this hub lacks. That lasts if its signer
   * was revoked before this hub had it.
   */
  public boolean hasOtherDescription(FleetState state, PeerId peer) {
    return reportedDescription(state, peer) > state.descriptionNumber()
        || sessions
            .newest(peer)
            .filter(it -> it.hasNewerDescriptionThan(Inventory.of(state)))
            .isPresent();
  }

  /**
   * Returns the highest number of a description that this hub or one of its devices follows. A
   * rival of this hub's description counts as its successor. Devices count only after a hub has
   * left, because this hub gets all other descriptions.
   */
  public long highestDescriptionNumber(FleetState state) {
    long own = state.descriptionNumber();
    if (registry.formerHubs(state).findAny().isEmpty()) {
      return own;
    }
    return registry.all().stream()
        .map(device -> device.member().peer())
        .filter(peer -> !state.isRevoked(peer) && hasOtherDescription(state, peer))
        .mapToLong(peer -> Math.max(own + 1, reportedDescription(state, peer)))
        .filter(number -> number <= own + LOST_DESCRIPTIONS_MAX)
        .reduce(own, Math::max);
  }

  private long reportedDescription(FleetState state, PeerId peer) {
    return report(state, peer).map(MemberReport::description).orElse(0L);
  }

  /** Returns whether another hub's record has replaced the last report of a connected member. */
  public boolean isReportReplaced(FleetState state, PeerId peer) {
    MemberReport stored = report(state, peer).orElse(null);
    return sessions
        .newest(peer)
        .map(session -> session.reported)
        .filter(own -> !own.equals(stored))
        .isPresent();
  }

  /** Returns the IDs of the entries of a member's account that operators have acknowledged. */
  public Set<String> acknowledged(PeerId peer) {
    return registry.history(peer).map(it -> it.acknowledged().keySet()).orElse(Set.of());
  }

  /** Returns the acknowledged entries that the member's last report still has. */
  public Set<String> undeliveredAcknowledgements(FleetState state, PeerId peer) {
    Set<String> ids = new TreeSet<>(acknowledged(peer));
    if (!ids.isEmpty()) {
      ids.retainAll(
          report(state, peer).map(MemberReport::account).map(MemberAccount::ids).orElse(Set.of()));
    }
    return ids;
  }

  /** On a hub, records that a member has sent a message or has disconnected. */
  void recordContact(PeerId peer, @Nullable MemberReport report) {
    FleetState state = records.require();
    if (state.isHub() && state.isHub(peer)) {
      sessions.recordHubContact(peer, clock.instant());
      if (report != null) { // hubs exchange each change, so a mere message must not be one
        MemberHistory last = registry.history(peer).orElse(MemberHistory.of(peer, ""));
        registry.mergeHistories(
            List.of(
                last.withContact(
                    RegisteredDevice.Contact.after(
                        last.contact(), name(), clock.instant(), report))));
      }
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
        && !device.certificate().supersedes(current.value())
        && !current.value().needsRenewal(clock.instant())) {
      return null;
    }
    var next =
        Certificate.issue(
            device.member(), device.certificate().serial(), device.invitation(), clock.instant());
    SignedRecord record =
        records.sign(
            SignedRecord.Kind.CERTIFICATE, state.charter().fleetId(), next.toFields().encode());
    registry.merge(List.of(RegisteredDevice.of(next)));
    session.certificate = Signed.decode(record, Certificate::decode);
    return record;
  }

  /**
   * Returns whether this hub has changed a session's device since it showed its certificate. The
   * device gets its new certificate when it connects again.
   */
  boolean isChanged(FleetState state, Session session) {
    Signed<Certificate> shown = session.certificate;
    return state.isHub()
        && shown != null
        && registry
            .find(session.peer())
            .filter(device -> device.certificate().supersedes(shown.value()))
            .isPresent();
  }

  /**
   * Checks the certificate that a peer shows, and returns it if it is valid.
   *
   * @param shown {@code null} = none
   */
  @Nullable Signed<Certificate> verify(PeerId peer, @Nullable SignedRecord shown) {
    FleetState state = records.require();
    Signed<Certificate> certificate = register(peer, shown);
    if (certificate == null && shown != null) {
      rejectIfFromRevokedHub(state, peer, shown);
    }
    require(state, peer, certificate);
    if (certificate != null && !state.isHub()) {
      directory.addNeighbour(certificate.value().member());
    }
    return certificate;
  }

  /** Returns a peer's certificate if a hub has signed it. A hub then registers the device. */
  @Nullable Signed<Certificate> register(PeerId peer, @Nullable SignedRecord shown) {
    FleetState state = records.require();
    Signed<Certificate> certificate =
        shown != null && state.charter().isSignedByHub(shown, SignedRecord.Kind.CERTIFICATE)
            ? Signed.decode(shown, Certificate::decode)
            : null;
    if (certificate != null && !certificate.value().member().peer().equals(peer)) {
      throw rejection("the certificate belongs to another peer key; join with a new token");
    }
    if (certificate != null && state.isHub()) {
      // The issuer may have failed before it could report the device to this hub.
      registry.merge(List.of(RegisteredDevice.of(certificate.value())));
    }
    return certificate;
  }

  private void rejectIfFromRevokedHub(FleetState state, PeerId peer, SignedRecord shown) {
    if (state.isHub()
        && !state.isRevoked(peer)
        && registry.find(peer).isEmpty()
        && state.isRevoked(shown.issuer())
        && registry.find(shown.issuer()).isEmpty()
        && shown.isSigned(SignedRecord.Kind.CERTIFICATE, state.charter().fleetId())) {
      Member claimed = Certificate.decode(shown.payload()).member();
      if (claimed.peer().equals(peer) && InvitationRules.isWellFormed(claimed)) {
        rejected.add(claimed, clock.instant());
        throw rejection(
            "a revoked hub has signed the certificate; run `defradb fleet admit` at a hub, or use a new token");
      }
    }
  }

  /**
   * Checks a peer whose certificate has been verified. A hub accepts an expired certificate of a
   * device that it knows, and renews it.
   */
  void require(FleetState state, PeerId peer, @Nullable Signed<Certificate> certificate) {
    if (state.member().isEmpty()) {
      throw rejection("the other node is no longer a member of the fleet");
    }
    if (state.isRevoked(peer)) {
      throw rejection(REVOKED);
    }
    if (state.isHub(peer) || (state.isHub() && registry.find(peer).isPresent())) {
      return;
    }
    if (state.isHub() || certificate == null || !state.isHub(certificate.record().issuer())) {
      throw rejection("the peer is not a member of the fleet");
    }
    if (state
        .assignments()
        .find(peer)
        .filter(it -> it.value().supersedes(certificate.value()))
        .isPresent()) {
      throw rejection("the member's role or labels have changed; a hub renews its certificate");
    }
    Instant expiry = certificate.value().expiry();
    if (!now(state).isBefore(expiry)) {
      throw rejection("the certificate has expired, or a clock is wrong; a hub renews certificates")
          .with("Expiry", expiry);
    }
  }

  /** Returns the time, but no time before this node's own certificate was issued. */
  private Instant now(FleetState state) {
    Instant now = clock.instant();
    Signed<Certificate> own = state.certificate();
    return own != null && own.value().issued().isAfter(now) ? own.value().issued() : now;
  }

  static DefraException rejection(String text) {
    return new DefraException(ErrorCode.FORBIDDEN, text);
  }
}
