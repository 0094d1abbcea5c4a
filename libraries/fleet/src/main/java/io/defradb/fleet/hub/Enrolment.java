package io.defradb.fleet.hub;

import io.defradb.db.account.NoticeStore;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.Stranding;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.Role;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.Revocation;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.FleetStore;
import io.defradb.fleet.state.RecordBatch;
import io.defradb.fleet.state.Revocations;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** Issues invitations, admits the nodes that redeem them, and revokes members. Thread-safe. */
public final class Enrolment {
  private static final Logger LOG = Loggers.get("fleet");

  private static final int SECRET_BYTES = 16;
  private static final int INVITATIONS_MAX = 20_000;

  /** An expired invitation stays for this long, so that its rejection can name the cause. */
  private static final Duration KEPT = Duration.ofDays(7);

  private final FleetRecords records;
  private final FleetStore store;
  private final Registry registry;
  private final RootKey rootKey;
  private final InstantSource clock;
  private final RandomGenerator random;
  private final Map<Bytes, StoredInvitation> invitations = new TreeMap<>();

  /** Loads the stored invitations. {@code random} must be cryptographically strong. */
  public Enrolment(
      FleetRecords records,
      FleetStore store,
      Registry registry,
      RootKey rootKey,
      InstantSource clock,
      RandomGenerator random) {
    this.records = records;
    this.store = store;
    this.registry = registry;
    this.rootKey = rootKey;
    this.clock = clock;
    this.random = random;
    store.list(FleetStore.Table.INVITATION).stream()
        .map(StoredInvitation::of)
        .forEach(invitation -> invitations.put(invitation.id(), invitation));
  }

  /**
   * Issues an invitation that can be redeemed at this hub, which has the given addresses. If it has
   * the name of a device, only that device can redeem it, until it is revoked.
   */
  public synchronized Invitation invite(
      Invitation.Request request, PeerAddresses hub, List<Stranding> strandings) {
    FleetState state = records.require();
    String role = request.role().isEmpty() ? Role.DEFAULT : request.role();
    InvitationRules.check(request, role, state);
    var roster = new Roster(state, registry);
    roster.requireFreeName(
        request.name(),
        roster.activeDevice(request.name()).map(Member::peer).orElse(state.self()),
        ErrorCode.INVALID_ARGUMENT);
    if (role.equals(Hub.ROLE)) {
      rootKey.require();
    }
    removeExpired();
    if (invitations.size() >= INVITATIONS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "the hub has too many invitations", "Max", INVITATIONS_MAX);
    }
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    var token =
        new JoinToken(
            state.charter().fleetId(), hub, Bytes.wrap(secret), Bytes.hex(request.formerFleet()));
    Instant expiry =
        Instant.ofEpochSecond(clock.instant().plus(request.lifetime()).getEpochSecond());
    var invitation =
        new StoredInvitation(
            JoinToken.idOf(token.secret()),
            request.name(),
            role,
            request.labels(),
            request.uses(),
            request.uses(),
            clock.millis(),
            expiry);
    store.write(List.of(invitation.toChange()));
    invitations.put(invitation.id(), invitation);
    return new Invitation(token.text(), role, request.uses(), expiry, strandings);
  }

  private void removeExpired() {
    Instant limit = clock.instant().minus(KEPT);
    List<Bytes> ids =
        invitations.values().stream()
            .filter(invitation -> invitation.expiry().isBefore(limit))
            .map(StoredInvitation::id)
            .toList();
    store.write(
        ids.stream()
            .map(id -> new FleetStore.Change(FleetStore.Table.INVITATION, id, null))
            .toList());
    ids.forEach(invitations::remove);
  }

  /**
   * Makes a peer a member: a device in the registry, or a hub in the charter. A peer may repeat its
   * request, because the response can be lost. A device that was a member before gets the role and
   * labels of the invitation. Throws {@code FORBIDDEN}.
   *
   * @param hasCertificate whether the peer has been a member, even if this hub does not know it
   */
  public synchronized void redeem(PeerId peer, JoinRequest request, boolean hasCertificate) {
    FleetState state = records.require();
    String did = request.did(state.charter().fleetId(), peer);
    Bytes id = JoinToken.idOf(request.secret());
    Optional<RegisteredDevice> known = registry.find(peer);
    if (state.charter().hub(peer).filter(hub -> hub.did().equals(did)).isPresent()
        || known
            .filter(device -> device.invitation().equals(id) && device.member().did().equals(did))
            .isPresent()) {
      return;
    }
    StoredInvitation invitation = usable(id);
    if (known.filter(device -> isChangedAfter(device, invitation)).isPresent()) {
      throw rejection("the member was changed after this token was made");
    }
    String name =
        invitation.name().isEmpty()
            ? known.map(device -> device.member().name()).orElse(derivedName(invitation, peer))
            : invitation.name();
    var roster = new Roster(state, registry);
    roster.requireFreeName(name, peer, ErrorCode.FORBIDDEN);
    roster.requireOwnIdentity(peer, did);
    StoredInvitation used = invitation.used();
    if (invitation.role().equals(Hub.ROLE)) {
      addHub(new Charter.CharterHub(name, peer, did, request.addresses()));
      store.write(List.of(used.toChange()));
    } else {
      var member = new Member(name, peer, did, invitation.role(), invitation.labels());
      if (known.isPresent() || hasCertificate) {
        var assignments = new Assignments(records, registry, clock);
        Certificate next = assignments.next(member, id);
        registry.enrol(next, used.toChange());
        assignments.publish(next);
      } else {
        registry.enrol(Certificate.issue(member, 1, id, clock.instant()), used.toChange());
      }
    }
    invitations.put(id, used);
    LOG.atInfo()
        .addKeyValue("Name", name)
        .addKeyValue("Role", invitation.role())
        .addKeyValue("Peer", peer)
        .log("A member has joined the fleet");
  }

  /** Returns whether a token would undo a change. */
  private boolean isChangedAfter(RegisteredDevice device, StoredInvitation invitation) {
    return records.require().assignments().find(device.member().peer()).isPresent()
        && device.certificate().serial() > invitation.issuedMillis()
        && !(invitation.role().equals(device.member().role())
            && invitation.labels().equals(device.member().labels()));
  }

  /**
   * Returns a sentence for each token that has admitted more devices than it may. This happens if a
   * hub was restored from a backup in which the token was unused.
   */
  public synchronized List<String> problems() {
    FleetState state = records.require();
    return registry.all().stream()
        .filter(device ->
            invitations.containsKey(device.invitation())
                && !state.isRevoked(device.member().peer()))
        .collect(
            Collectors.groupingBy(
                RegisteredDevice::invitation,
                TreeMap::new,
                Collectors.mapping(device -> device.member().name(), Collectors.toList())))
        .entrySet()
        .stream()
        .filter(it ->
            it.getValue().size() > Objects.requireNonNull(invitations.get(it.getKey())).uses())
        .map(it ->
            "a token was used again after a restore of this hub; revoke the devices that it should not have admitted: "
                + it.getValue().stream().sorted().collect(Collectors.joining(", ")))
        .toList();
  }

  private StoredInvitation usable(Bytes id) {
    StoredInvitation invitation = invitations.get(id);
    if (invitation == null) {
      throw rejection("the hub does not know this token, or it expired long ago");
    }
    if (!clock.instant().isBefore(invitation.expiry())) {
      throw rejection("the token has expired").with("Expiry", invitation.expiry());
    }
    // The certificates of devices name their invitations, so they show the uses that a restore has
    // lost.
    if (invitation.usesLeft() <= 0
        || registry.all().stream().filter(device -> device.invitation().equals(id)).count()
            >= invitation.uses()) {
      throw rejection("the token has been used up");
    }
    return invitation;
  }

  private static DefraException rejection(String text) {
    return new DefraException(ErrorCode.FORBIDDEN, text);
  }

  private static String derivedName(StoredInvitation invitation, PeerId peer) {
    return invitation.role() + "-" + Roster.suffix(peer);
  }

  private void addHub(Charter.CharterHub hub) {
    if (registry.find(hub.peer()).isPresent()) {
      throw rejection("a device cannot become a hub with the same peer key");
    }
    if (records.require().describedHub(hub.name()).isEmpty()) {
      throw rejection("the description no longer lists this hub");
    }
    if (hub.addresses().isEmpty()) {
      throw rejection("the token is for a hub, which must be a node that listens for peers");
    }
    if (!rootKey.isPresent()) {
      throw rejection("a hub can join only while the fleet's key is on the inviting hub");
    }
    rootKey.changeHubs(hubs -> {
      List<Charter.CharterHub> more = new ArrayList<>(hubs);
      more.add(hub);
      return more;
    });
  }

  /** Gives a device its role and labels, see {@link Assignments#changed}. */
  public synchronized void assign(Member device) {
    new Assignments(records, registry, clock).assign(device);
    LOG.atInfo()
        .addKeyValue("Name", device.name())
        .addKeyValue("Role", device.role())
        .addKeyValue("Labels", device.labels())
        .log("Assigned a role and labels to a member");
  }

  /** Registers a device that this hub does not know. Throws if it does not fit into the fleet. */
  public synchronized void admit(Member device) {
    FleetState state = records.require();
    var roster = new Roster(state, registry);
    InvitationRules.check(device, state);
    roster.requireFreeName(device.name(), device.peer(), ErrorCode.INVALID_ARGUMENT);
    roster.requireOwnIdentity(device.peer(), device.did());
    assign(device);
  }

  /** Throws if a member cannot be revoked. For a hub, this needs the fleet's key. */
  public void requireRevocable(Member member, boolean keepsCommits) {
    FleetState state = records.require();
    if (member.peer().equals(state.self())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "a hub cannot revoke itself; revoke it at another hub");
    }
    if (state.revocations().all().size() >= Revocations.COUNT_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "the fleet has too many revocations", "Max", Revocations.COUNT_MAX);
    }

    if (state.isRevoked(member.peer())
        && !keepsCommits
        && state.revocations().find(member.peer()).orElseThrow().keepsCommits()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the member is revoked already, and its commits are kept");
    }
    if (state.isHub(member.peer())) {
      rootKey.require();
    }
  }

  /**
   * Revokes a member, see {@link #requireRevocable}.
   *
   * @param recordLoss runs in the transaction that stores the revocation
   */
  public synchronized void revoke(
      Member member, boolean keepsCommits, Consumer<NoticeStore> recordLoss) {
    requireRevocable(member, keepsCommits);
    FleetState state = records.require();
    Instant time =
        state.revocations().find(member.peer()).map(Revocation::time).orElseGet(clock::instant);
    var revocation = new Revocation(member.peer(), member.did(), keepsCommits, time);
    // A hub's revocation has no effect until the charter changes, so a crash in between is
    // harmless.
    SignedRecord record =
        records.sign(SignedRecord.Kind.REVOCATION, state.charter().fleetId(), revocation.encode());
    records.merge(RecordBatch.ofRevocation(null, record), recordLoss);
    if (state.isHub(member.peer())) {
      rootKey.changeHubs(
          hubs -> hubs.stream().filter(hub -> !hub.peer().equals(member.peer())).toList());
    }
    LOG.atInfo()
        .addKeyValue("Name", member.name())
        .addKeyValue("Peer", member.peer())
        .log("Revoked a member of the fleet");
  }
}
