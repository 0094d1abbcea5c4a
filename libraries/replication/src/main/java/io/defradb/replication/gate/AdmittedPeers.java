package io.defradb.replication.gate;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.gossipsub.Standing;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides what a node outside a fleet grants to each peer, and stores the admissions of its
 * administrator. By default, it grants collections to admitted peers, to peers that the node's
 * other settings name, and to peers on this machine. A closed node has only the admissions, and an
 * open node grants everything to every peer. Thread-safe.
 */
public final class AdmittedPeers {
  /** Stands for all collections, also later ones, and in the store for all peers. */
  public static final String ALL = "*";

  private static final int PEERS_MAX = RecordKind.ADMITTED_PEER.max();

  /**
   * The record that closes the node. It outlasts the peers, so that no revocation opens the node.
   */
  private static final LocalValue<Boolean> CLOSED =
      LocalValue.of(RecordKind.ADMISSION, Codec.EMPTY);

  private static final LocalTable<String, Set<String>> ADMITTED =
      LocalTable.of(
          RecordKind.ADMITTED_PEER,
          Codec.UTF8,
          Codec.UTF8.map(
              it -> Set.of(it.split(",", -1)), it -> String.join(",", new TreeSet<>(it))));

  private final Database database;
  private final Supplier<PeerRules> otherwise;
  private final LocalPeers local;
  private final Refusals refusals;
  private final PeerRules defaultRules;
  private final PeerRules closedRules;
  private final Map<PeerId, Set<String>> peers = new ConcurrentHashMap<>();
  private volatile Function<PeerId, Grant> named = peer -> Grant.NONE;
  private volatile Consumer<Predicate<PeerId>> onAdmitted = selected -> {};
  private volatile boolean isClosed;
  private volatile boolean isOpen;

  /** Reads the list. {@code otherwise} returns the rules of the node's fleet, or the open rules. */
  public AdmittedPeers(Database database, Host host, Supplier<PeerRules> otherwise) {
    this.database = database;
    this.otherwise = otherwise;
    local = new LocalPeers(host, database);
    refusals = new Refusals(this::remedy, host.loop()::nanoTime);
    defaultRules = new AdmittedRules(OpenRules.DEFAULT, this::grant, refusals, true);
    closedRules = new AdmittedRules(OpenRules.DEFAULT, this::admission, refusals, false);
    Map<String, Set<String>> stored = new HashMap<>(database.read(it -> ADMITTED.all(it.local())));
    boolean hasAll = stored.remove(ALL) != null;
    stored.forEach((id, names) -> peers.put(PeerId.parse(id), names));
    isClosed = database.read(it -> CLOSED.get(it.local()).isPresent());
    isOpen = hasAll && !isClosed;
  }

  /**
   * Connects the node's services, before it listens.
   *
   * @param named returns what the node's other settings and its running commands grant
   * @param onAdmitted is given the peers that may have gained collections
   */
  public void connect(Function<PeerId, Grant> named, Consumer<Predicate<PeerId>> onAdmitted) {
    this.named = named;
    this.onAdmitted = onAdmitted;
  }

  /** Returns the rules that apply now. */
  public PeerRules rules() {
    PeerRules others = otherwise.get();
    if (!(others instanceof OpenRules) || isOpen) {
      return others;
    }
    return isClosed ? closedRules : defaultRules;
  }

  /** An admission also limits a peer on this machine. */
  private Grant grant(PeerId peer) {
    Grant own = peers.containsKey(peer) ? admission(peer) : local.grant(peer);
    return own.standing() == Standing.FULL ? own : own.or(named.apply(peer));
  }

  private Grant admission(PeerId peer) {
    Set<String> names = peers.get(peer);
    if (names == null) {
      return Grant.NONE;
    }
    return (names.contains(ALL) ? Grant.ALL : Grant.of(it -> names.contains(it.name())))
        .asAdmission();
  }

  public boolean isClosed() {
    return isClosed;
  }

  public boolean isOpen() {
    return isOpen;
  }

  public Refusals refusals() {
    return refusals;
  }

  /** Returns the names of the collections by peer ID. */
  public SortedMap<String, Set<String>> all() {
    SortedMap<String, Set<String>> all = new TreeMap<>();
    peers.forEach((peer, names) -> all.put(peer.toString(), names));
    return all;
  }

  /** The command replaces an admission, so it repeats the collections that the peer has. */
  private String remedy(PeerId peer, Set<String> names) {
    var all = new TreeSet<>(names);
    if (!names.isEmpty()) {
      all.addAll(peers.getOrDefault(peer, Set.of()));
    }
    return command(peer, all);
  }

  static String command(PeerId peer, SortedSet<String> names) {
    return ("defradb client p2p admission set " + peer + " " + String.join(",", names)).strip();
  }

  /**
   * Replaces the collections of a peer, and ends the open state. Without collections, the peer is
   * removed from the list.
   */
  public synchronized void admit(PeerId peer, Set<String> collections) {
    String id = peer.toString();
    if (collections.isEmpty() && !peers.containsKey(peer)) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the peer is not admitted", "Peer", id);
    }
    if (peers.size() >= PEERS_MAX && !peers.containsKey(peer)) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "too many peers are admitted", "Max", PEERS_MAX);
    }
    if (!collections.equals(Set.of(ALL))) {
      collections.forEach(name -> database.read(it -> it.catalog().requireByName(name)));
    }
    requireNoFleet();
    store(state -> {
      ADMITTED.delete(state, ALL);
      if (collections.isEmpty()) {
        ADMITTED.delete(state, id);
      } else {
        ADMITTED.put(state, id, collections);
      }
    });
    peers.compute(peer, (_, former) -> collections.isEmpty() ? null : Set.copyOf(collections));
    isOpen = false;
    onAdmitted.accept(peer::equals);
  }

  /** Excludes every peer that is not admitted, also local peers and those of other settings. */
  public synchronized void close() {
    requireNoFleet();
    store(state -> {
      CLOSED.set(state, true);
      ADMITTED.delete(state, ALL);
    });
    isClosed = true;
    isOpen = false;
  }

  /** Deletes the list, and lets every peer exchange every collection. */
  public synchronized void open() {
    store(state -> {
      CLOSED.delete(state);
      ADMITTED.clear(state);
      ADMITTED.put(state, ALL, Set.of(ALL));
    });
    isOpen = true;
    isClosed = false;
    peers.clear();
    onAdmitted.accept(peer -> true);
  }

  private void requireNoFleet() {
    if (!(otherwise.get() instanceof OpenRules)) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, "a member of a fleet admits only the members of its fleet");
    }
  }

  private void store(Consumer<LocalState> change) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      change.accept(transaction.local());
      transaction.commit();
    }
    database.sync(); // a power failure must not bring a right back
  }
}
