package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.Role;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Fields;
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
import io.defradb.multiformats.Sha256;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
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

  /** Issues an invitation that can be redeemed at this hub, which has the given addresses. */
  public synchronized Invitation invite(Invitation.Request request, PeerAddresses hub) {
    FleetState state = records.require();
    String role = request.role().isEmpty() ? Role.DEFAULT : request.role();
    InvitationRules.check(request, role, state);
    requireFreeName(request.name(), state.self(), ErrorCode.INVALID_ARGUMENT);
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
    var token = new JoinToken(state.charter().fleetId(), hub, Bytes.wrap(secret));
    Instant expiry =
        Instant.ofEpochSecond(clock.instant().plus(request.lifetime()).getEpochSecond());
    var invitation =
        new StoredInvitation(
            StoredInvitation.idOf(token.secret()),
            request.name(),
            role,
            request.labels(),
            request.uses(),
            expiry);
    store.write(List.of(invitation.toChange()));
    invitations.put(invitation.id(), invitation);
    return new Invitation(token.text(), role, request.uses(), expiry);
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
   * request, because the response can be lost. Throws {@code FORBIDDEN}.
   */
  public synchronized void redeem(PeerId peer, JoinRequest request) {
    FleetState state = records.require();
    String did = request.did(state.charter().fleetId(), peer);
    Bytes id = StoredInvitation.idOf(request.secret());
    Optional<RegisteredDevice> known = registry.find(peer);
    if (state.charter().hub(peer).filter(hub -> hub.did().equals(did)).isPresent()
        || known
            .filter(device -> device.invitation().equals(id) && device.member().did().equals(did))
            .isPresent()) {
      return;
    }
    StoredInvitation invitation = usable(id);
    String name = invitation.name().isEmpty() ? derivedName(invitation, peer) : invitation.name();
    requireFreeName(name, peer, ErrorCode.FORBIDDEN);
    requireOwnIdentity(state, peer, did);
    StoredInvitation used = invitation.used();
    if (invitation.role().equals(Hub.ROLE)) {
      addHub(new Charter.CharterHub(name, peer, did, request.addresses()));
      store.write(List.of(used.toChange()));
    } else {
      var member = new Member(name, peer, did, invitation.role(), invitation.labels());
      long serial = known.map(device -> device.certificate().serial()).orElse(0L) + 1;
      registry.enrol(Certificate.issue(member, serial, clock.instant()), id, used.toChange());
    }
    invitations.put(id, used);
    LOG.atInfo()
        .addKeyValue("Name", name)
        .addKeyValue("Role", invitation.role())
        .addKeyValue("Peer", peer)
        .log("A member has joined the fleet");
  }

  private StoredInvitation usable(Bytes id) {
    StoredInvitation invitation = invitations.get(id);
    if (invitation == null) {
      throw rejection("the hub does not know this token, or it expired long ago");
    }
    if (!clock.instant().isBefore(invitation.expiry())) {
      throw rejection("the token has expired").with("Expiry", invitation.expiry());
    }
    if (invitation.usesLeft() <= 0) {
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
    rootKey.changeHubs(
        hubs -> {
          List<Charter.CharterHub> more = new ArrayList<>(hubs);
          more.add(hub);
          return more;
        });
  }

  private void requireFreeName(String name, PeerId peer, ErrorCode code) {
    FleetState state = records.require();
    if (state.charter().hubs().stream().anyMatch(hub -> hub.name().equals(name))
        || new Roster(state, registry)
            .members().stream()
                .filter(member -> !state.isRevoked(member.peer()) && !member.peer().equals(peer))
                .anyMatch(member -> member.name().equals(name))) {
      throw new DefraException(code, "another member has this name; revoke it first", "Name", name);
    }
  }

  private void requireOwnIdentity(FleetState state, PeerId peer, String did) {
    if (!did.isEmpty()
        && (state.revocations().containsSigner(did)
            || new Roster(state, registry)
                .members().stream()
                    .anyMatch(member -> member.did().equals(did) && !member.peer().equals(peer)))) {
      throw rejection(
          "another member has or had this node's identity; a copied node needs a new keyring");
    }
  }

  /** Revokes the member with a name or peer ID. For a hub, this needs the fleet's key. */
  public synchronized void revoke(String name, boolean keepsCommits) {
    FleetState state = records.require();
    Member member = new Roster(state, registry).require(name);
    if (member.peer().equals(state.self())) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "a hub cannot revoke itself; revoke it at another hub");
    }
    if (state.revocations().all().size() >= Revocations.COUNT_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "the fleet has too many revocations", "Max", Revocations.COUNT_MAX);
    }
    var revocation = new Revocation(member.peer(), member.did(), keepsCommits);
    if (state.isRevoked(member.peer())
        && !keepsCommits
        && !state.revocations().isNew(new Revocation(member.peer(), member.did(), true))) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the member is revoked already, and its commits are kept");
    }
    if (state.isHub(member.peer())) {
      rootKey.require();
    }
    // A hub's revocation has no effect until the charter changes, so a crash in between is
    // harmless.
    SignedRecord record =
        records.sign(SignedRecord.Kind.REVOCATION, state.charter().fleetId(), revocation.encode());
    records.merge(new RecordBatch(null, null, null, List.of(record)));
    if (state.isHub(member.peer())) {
      rootKey.changeHubs(
          hubs -> hubs.stream().filter(hub -> !hub.peer().equals(member.peer())).toList());
    }
    LOG.atInfo()
        .addKeyValue("Name", member.name())
        .addKeyValue("Peer", member.peer())
        .log("Revoked a member of the fleet");
  }

  /**
   * An invitation as the issuing hub stores it.
   *
   * @param id the hash of the secret
   * @param name empty = derived for each member
   */
  private record StoredInvitation(
      Bytes id,
      String name,
      String role,
      Map<String, String> labels,
      long usesLeft,
      Instant expiry) {
    static Bytes idOf(Bytes secret) {
      return Bytes.wrap(Sha256.hash(secret.unsafeArray()));
    }

    static StoredInvitation of(Fields fields) {
      return new StoredInvitation(
          fields.bytes("id"),
          fields.text("name"),
          fields.text("role"),
          Member.labelsOf(fields.fields("labels")),
          fields.number("usesLeft"),
          fields.time("expiry"));
    }

    StoredInvitation used() {
      return new StoredInvitation(id, name, role, labels, usesLeft - 1, expiry);
    }

    FleetStore.Change toChange() {
      Fields fields =
          new Fields()
              .put("id", id)
              .put("name", name)
              .put("role", role)
              .put("labels", Member.toFields(labels))
              .put("usesLeft", usesLeft)
              .put("expiry", expiry);
      return new FleetStore.Change(FleetStore.Table.INVITATION, id, fields);
    }
  }
}
