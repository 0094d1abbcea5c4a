package io.defradb.node;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Sharing;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Enforced rights that a test sets for each peer. Other peers send and receive everything. */
final class TestSharing implements Sharing {
  private final Map<PeerId, Optional<String>> filters = new HashMap<>();
  private final Set<PeerId> readers = new HashSet<>();
  private final Set<String> rejectedSigners = new HashSet<>();
  private final Set<PeerId> authorities = new HashSet<>();
  private boolean isEnforced = true;
  private boolean subscribesUsed;

  void sendNothing(SimulatedNode peer) {
    filters.put(peer.id(), Optional.empty());
  }

  void sendSite(SimulatedNode peer, String site) {
    send(peer, "{\"site\":{\"_eq\":\"" + site + "\"}}");
  }

  void send(SimulatedNode peer, String filter) {
    filters.put(peer.id(), Optional.of(filter));
  }

  void receiveNothing(SimulatedNode peer) {
    readers.add(peer.id());
  }

  void rejectSigner(String did) {
    rejectedSigners.add(did);
  }

  void admitAll() {
    readers.clear();
    rejectedSigners.clear();
  }

  void setEnforced(boolean isOn) {
    isEnforced = isOn;
  }

  void subscribeUsedAt(SimulatedNode hub) {
    subscribesUsed = true;
    authorities.add(hub.id());
  }

  @Override
  public boolean isEnforced() {
    return isEnforced;
  }

  @Override
  public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {
    return isEnforced && filters.containsKey(peer) ? filters.get(peer) : Optional.of(UNFILTERED);
  }

  @Override
  public boolean receives(PeerId peer, CollectionVersion collection) {
    return !isEnforced || !readers.contains(peer);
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
