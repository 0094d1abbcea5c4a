package io.defradb.replication.gate;

import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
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
  private static final int PEERS_MAX = 10_000;

  /**
   * The record that closes the node. It outlasts the peers, so that no revocation opens the node.
   */
  private static final byte[] CLOSED = {'c'};

  private static final String PEER = "p";

  private final Database database;
  private final Supplier<PeerRules> otherwise;
  private final Map<String, Set<String>> peers = new ConcurrentHashMap<>();
  private final PeerRules rules = new AdmittedRules(this);
  private volatile boolean isClosed;

  /** Reads the list. {@code otherwise} returns the rules of the node's fleet, or the open rules. */
  public AdmittedPeers(Database database, Supplier<PeerRules> otherwise) {
    this.database = database;
    this.otherwise = otherwise;
    for (LocalState.Entry entry :
        database.read(it -> it.local().list(Space.ADMITTED, new byte[0]))) {
      isClosed = true;
      String key = Bytes.wrap(entry.key()).toUtf8();
      if (key.startsWith(PEER)) {
        peers.put(
            key.substring(PEER.length()),
            Set.of(Bytes.wrap(entry.value()).toUtf8().split(",", -1)));
      }
    }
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
        transaction.local().delete(Space.ADMITTED, key(id));
      } else {
        transaction
            .local()
            .put(
                Space.ADMITTED,
                key(id),
                Bytes.utf8(String.join(",", new TreeSet<>(collections))).toArray());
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
      transaction.local().put(Space.ADMITTED, CLOSED, new byte[0]);
      transaction.commit();
    }
    isClosed = true;
  }

  /** Deletes the list, so that every peer can exchange documents again. */
  public synchronized void open() {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      transaction.local().delete(Space.ADMITTED, CLOSED);
      peers.keySet().forEach(id -> transaction.local().delete(Space.ADMITTED, key(id)));
      transaction.commit();
    }
    isClosed = false;
    peers.clear();
  }

  Set<String> collectionsOf(PeerId peer) {
    return peers.getOrDefault(peer.toString(), Set.of());
  }

  private static byte[] key(String id) {
    return Bytes.utf8(PEER + id).toArray();
  }
}
