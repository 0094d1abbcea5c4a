package io.defradb.fleet.state;

import io.defradb.db.log.ByteSink;
import io.defradb.error.DefraException;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.signed.Signed;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Sha256;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The verified records that a member holds at one moment.
 *
 * @param self the peer ID of this node
 * @param certificate this node's certificate; {@code null} on a hub
 * @param signedDescription {@code null} until the first description has arrived
 * @param assignments the newest role and labels of each device that was changed after it had joined
 */
public record FleetState(
    PeerId self,
    Signed<Charter> signedCharter,
    @Nullable Signed<Certificate> certificate,
    @Nullable Signed<Description> signedDescription,
    Revocations revocations,
    RecordSet<Certificate> assignments) {
  public Charter charter() {
    return signedCharter.value();
  }

  public Optional<Description> description() {
    return Optional.ofNullable(signedDescription).map(Signed::value);
  }

  /** Returns the number of the description; 0 if there is none. */
  public long descriptionNumber() {
    return description().map(Description::number).orElse(0L);
  }

  public boolean isHub() {
    return isHub(self);
  }

  public boolean isHub(PeerId peer) {
    return charter().hub(peer).isPresent();
  }

  /** Returns this node as a member; empty if it is a revoked hub, or has got another peer key. */
  public Optional<Member> member() {
    return charter()
        .hub(self)
        .map(Charter.CharterHub::toMember)
        .or(() -> Optional.ofNullable(certificate).map(own -> own.value().member()))
        .filter(member -> member.peer().equals(self));
  }

  /** Returns whether a peer is revoked. Only a new charter can revoke a hub. */
  public boolean isRevoked(PeerId peer) {
    return revocations.contains(peer) && !isHub(peer);
  }

  /** Returns a peer that the description admits by its ID. */
  public Optional<Member> listed(PeerId peer) {
    return description().stream()
        .flatMap(description -> description.peers().stream())
        .filter(listed -> listed.id().equals(peer) && !isRevoked(peer))
        .map(listed -> new Member(listed.name(), peer, "", listed.role(), listed.labels()))
        .findFirst();
  }

  /** Returns the hub group of a member; empty if the description assigns none. */
  public Optional<String> group(Member member) {
    return isHub(member.peer())
        ? describedHub(member.name()).map(Hub::group)
        : description().flatMap(description -> description.group(member.labels()));
  }

  /** Returns the description's entry of a hub. */
  public Optional<Hub> describedHub(String name) {
    return description().stream()
        .flatMap(description -> description.hubs().stream())
        .filter(hub -> hub.name().equals(name))
        .findFirst();
  }

  /** Returns a hub's addresses in the description, or else those in the charter. */
  public PeerAddresses addresses(Charter.CharterHub hub) {
    return new PeerAddresses(
        hub.peer(), description().map(it -> addresses(it, hub)).orElse(hub.addresses()));
  }

  /** Returns the addresses at which members dial a hub under a description. */
  public static List<Multiaddr> addresses(Description description, Charter.CharterHub hub) {
    return description.hubs().stream()
        .filter(it -> it.name().equals(hub.name()) && !it.addresses().isEmpty())
        .map(Hub::addresses)
        .findFirst()
        .orElse(hub.addresses());
  }

  /** Returns the hubs of a group that have joined. */
  public List<Charter.CharterHub> hubsOf(String group) {
    return charter().hubs().stream()
        .filter(hub -> group(hub.toMember()).filter(group::equals).isPresent())
        .toList();
  }

  /** Returns this member's MQTT broker; empty if there is none, or if its labels do not fit. */
  public Optional<MqttSource> mqtt() {
    try {
      return member()
          .flatMap(self ->
              description()
                  .flatMap(it -> it.mqtt(self.role(), self.name(), self.labels()))
                  .map(it -> it.orClientId(clientId(self.name()))));
    } catch (DefraException reportedByProblems) {
      return Optional.empty();
    }
  }

  /** A device that replaces another has its name, and so continues its session at the broker. */
  private String clientId(String name) {
    byte[] digest = Sha256.hash(new ByteSink().prefixed(charter().fleetId()).text(name).toBytes());
    return "defradb" + HexFormat.of().formatHex(digest, 0, 8);
  }
}
