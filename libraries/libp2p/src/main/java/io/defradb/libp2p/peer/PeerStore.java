package io.defradb.libp2p.peer;

import io.defradb.api.PublicApi;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory address book of a libp2p host: stores the addresses, supported protocols and signed
 * records of other peers. It is bounded to {@link #PEERS_MAX} peers, evicting the least recently
 * used one, and to {@link #ADDRESSES_MAX} addresses per peer, preferring those that can be dialled.
 * Addresses configured by the operator are kept in addition. Thread-safe.
 */
@PublicApi
public final class PeerStore {
  public static final int PEERS_MAX = 4096;
  public static final int ADDRESSES_MAX = 32;
  public static final int PROTOCOLS_MAX = 256;

  private final Predicate<Multiaddr> isDialable;
  private final Map<PeerId, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<PeerId, Set<Multiaddr>> configured = new HashMap<>();

  /** The data about one peer; guarded by the store. */
  private static final class Entry {
    private final Set<Multiaddr> addresses = new LinkedHashSet<>();
    private Set<String> protocols = Set.of();
    private long recordSeq = -1;
    private @Nullable Envelope signedRecord;
  }

  /**
   * Creates an empty store.
   *
   * @param isDialable returns whether a transport of this host supports the address
   */
  public PeerStore(Predicate<Multiaddr> isDialable) {
    this.isDialable = isDialable;
  }

  /**
   * Stores addresses that the operator configured. They persist whatever the peer reports, because
   * a peer may not know its DNS name or the address of its router.
   */
  public synchronized void keep(PeerAddresses peer) {
    configured.computeIfAbsent(peer.id(), id -> new LinkedHashSet<>()).addAll(peer.addresses());
  }

  /** Adds addresses in front of the known ones; known ones move to the front. */
  public synchronized void add(PeerAddresses peer) {
    if (!peer.addresses().isEmpty()) {
      put(entry(peer.id()), peer.addresses());
    }
  }

  /**
   * Replaces the peer's addresses by those received from a peer at the given reach. Known addresses
   * that the sender could not have reported are kept: a public peer does not report private
   * addresses.
   */
  public synchronized void replace(PeerAddresses peer, AddressReach senderReach) {
    Entry entry = entry(peer.id());
    entry.addresses.removeIf(known -> known.reach().compareTo(senderReach) >= 0);
    put(entry, peer.toldFrom(senderReach).addresses());
  }

  private void put(Entry entry, List<Multiaddr> newest) {
    var merged = new LinkedHashSet<Multiaddr>(newest);
    merged.addAll(entry.addresses);
    entry.addresses.clear();
    Stream.concat(merged.stream().filter(isDialable), merged.stream().filter(isDialable.negate()))
        .limit(ADDRESSES_MAX)
        .forEach(entry.addresses::add);
  }

  /** Returns the addresses in order of preference; empty for an unknown peer. */
  public synchronized List<Multiaddr> addresses(PeerId peer) {
    Set<Multiaddr> known = new LinkedHashSet<>();
    Entry entry = entries.get(peer);
    if (entry != null) {
      known.addAll(entry.addresses);
    }
    known.addAll(configured.getOrDefault(peer, Set.of()));
    return new ArrayList<>(known);
  }

  /** Returns the protocols that the peer supported when it was last identified. */
  public synchronized Set<String> protocols(PeerId peer) {
    Entry entry = entries.get(peer);
    return entry == null ? Set.of() : entry.protocols;
  }

  /** Stores the protocols of a peer, at most {@link #PROTOCOLS_MAX}. */
  public synchronized void setProtocols(PeerId peer, Set<String> protocols) {
    var limited = new LinkedHashSet<String>();
    protocols.stream().limit(PROTOCOLS_MAX).forEach(limited::add);
    entry(peer).protocols = Set.copyOf(limited);
  }

  /**
   * Stores a signed record and its addresses, as {@link #replace} does. Returns false if a newer
   * record is stored. Throws {@code SIGNATURE_INVALID} unless the record's own peer signed it.
   */
  public boolean certify(Envelope envelope, AddressReach senderReach) {
    PeerRecord record = PeerRecord.open(envelope);
    synchronized (this) {
      Entry entry = entry(record.peer());
      if (entry.recordSeq >= 0 && Long.compareUnsigned(record.seq(), entry.recordSeq) < 0) {
        return false;
      }
      entry.recordSeq = record.seq();
      entry.signedRecord = envelope;
      replace(new PeerAddresses(record.peer(), record.addresses()), senderReach);
      return true;
    }
  }

  /** Returns the newest signed record of the peer, for forwarding to other peers. */
  public synchronized Optional<Envelope> signedRecord(PeerId peer) {
    Entry entry = entries.get(peer);
    return entry == null ? Optional.empty() : Optional.ofNullable(entry.signedRecord);
  }

  private Entry entry(PeerId peer) {
    Entry entry = entries.computeIfAbsent(peer, id -> new Entry());
    if (entries.size() > PEERS_MAX) {
      var oldest = entries.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
    return entry;
  }
}
