package io.defradb.replication.gate;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.local.Space;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The peers that an administrator has admitted to named collections, outside a fleet. From the
 * first admission on, the node exchanges documents only within this list. Thread-safe.
 */
public final class AdmittedPeers {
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
  private final Map<String, Set<String>> peers = new ConcurrentHashMap<>();
  private final PeerRules rules = new AdmittedRules(this);
  private volatile boolean isClosed;

  /** Reads the list. {@code otherwise} returns the rules of the node's fleet, or the open rules. */
  public AdmittedPeers(Database database, Supplier<PeerRules> otherwise) {
    this.database = database;
    this.otherwise = otherwise;
    peers.putAll(database.read(it -> ADMITTED.all(it.local())));
    isClosed = database.read(it -> Space.ADMITTED.exists(it.local()));
  }

  /** Returns the rules that apply now. */
  public PeerRules rules() {
    PeerRules others = otherwise.get();
    return isClosed && others instanceof OpenRules ? rules : others;
  }

  public boolean isClosed() {
    return isClosed;
  }

  /** Returns the names of the collections by peer ID. */
  public SortedMap<String, Set<String>> all() {
    return new TreeMap<>(peers);
  }

  /** Replaces the collections of a peer. Without collections, the peer is removed from the list. */
  public synchronized void admit(PeerId peer, Set<String> collections) {
    String id = peer.toString();
    if (collections.isEmpty() && !peers.containsKey(id)) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "the peer is not admitted", "Peer", id);
    }
    if (peers.size() >= PEERS_MAX && !peers.containsKey(id)) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "too many peers are admitted", "Max", PEERS_MAX);
    }
    collections.forEach(name -> database.read(it -> it.catalog().requireByName(name)));
    close();
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      if (collections.isEmpty()) {
        ADMITTED.delete(transaction.local(), id);
      } else {
        ADMITTED.put(transaction.local(), id, collections);
      }
      transaction.commit();
    }
    peers.compute(id, (any, former) -> collections.isEmpty() ? null : Set.copyOf(collections));
  }

  /** Excludes every peer that is not admitted. */
  public synchronized void close() {
    if (!(otherwise.get() instanceof OpenRules)) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, "a member of a fleet admits only the members of its fleet");
    }
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      CLOSED.set(transaction.local(), true);
      transaction.commit();
    }
    isClosed = true;
  }

  /** Deletes the list, so that every peer can exchange documents again. */
  public synchronized void open() {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      CLOSED.delete(transaction.local());
      ADMITTED.clear(transaction.local());
      transaction.commit();
    }
    isClosed = false;
    peers.clear();
  }

  Set<String> collectionsOf(PeerId peer) {
    return peers.getOrDefault(peer.toString(), Set.of());
  }
}
