package io.defradb.replication.testing;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.Admission;
import io.defradb.replication.gate.FleetRules;
import io.defradb.replication.gate.Members;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.PeerRules;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Enforced rights that a test sets for each peer. Other peers send and receive everything. */
public final class TestSharing
    implements Supplier<PeerRules>, Sharing, Admission, FlowSettings, Members {
  private final Map<PeerId, Optional<String>> filters = new HashMap<>();
  private final Set<PeerId> readers = new HashSet<>();
  private final Set<String> rejectedSigners = new HashSet<>();
  private final Set<PeerId> authorities = new HashSet<>();
  private boolean isEnforced = true;
  private boolean subscribesUsed;

  public void sendNothing(SimulatedNode peer) {
    filters.put(peer.id(), Optional.empty());
  }

  public void sendSite(SimulatedNode peer, String site) {
    send(peer, "{\"site\":{\"_eq\":\"" + site + "\"}}");
  }

  public void send(SimulatedNode peer, String filter) {
    filters.put(peer.id(), Optional.of(filter));
  }

  public void receiveNothing(SimulatedNode peer) {
    readers.add(peer.id());
  }

  public void rejectSigner(String did) {
    rejectedSigners.add(did);
  }

  public void admitAll() {
    readers.clear();
    rejectedSigners.clear();
  }

  public void setEnforced(boolean isOn) {
    isEnforced = isOn;
  }

  public void subscribeUsedAt(SimulatedNode hub) {
    subscribesUsed = true;
    authorities.add(hub.id());
  }

  @Override
  public PeerRules get() {
    return isEnforced ? new FleetRules(this, this, this, this) : OpenRules.DEFAULT;
  }

  @Override
  public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {
    return filters.containsKey(peer) ? filters.get(peer) : Optional.of(Sharing.UNFILTERED);
  }

  @Override
  public boolean offersOnce() {
    return true;
  }

  @Override
  public boolean subscribesUsed() {
    return true;
  }

  @Override
  public boolean admitsSender(PeerId peer, CollectionVersion collection) {
    return receives(peer, collection);
  }

  @Override
  public boolean checksSigners(PeerId peer) {
    return true;
  }

  @Override
  public boolean receives(PeerId peer, CollectionVersion collection) {
    return !readers.contains(peer);
  }

  @Override
  public boolean admitsSigner(PeerId peer, CollectionVersion collection, String signer) {
    return !rejectedSigners.contains(signer);
  }

  @Override
  public boolean isAuthority(PeerId peer) {
    return authorities.contains(peer);
  }

  @Override
  public boolean subscribesUsed(CollectionVersion collection) {
    return subscribesUsed;
  }
}
