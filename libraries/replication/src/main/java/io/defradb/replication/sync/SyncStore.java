package io.defradb.replication.sync;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.libp2p.Libp2p;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores what a sync needs after a restart, in the database's local state. Thread-safe.
 *
 * <pre>
 * 'k'                -> the private peer key
 * 'a' | address text -> ID of the peer that responded there last
 * 'p' | peer ID text -> position in that peer's changes
 * </pre>
 */
record SyncStore(Database database) {
  /** Beyond this number, another peer loses its position, and lists all its documents again. */
  private static final int POSITIONS_MAX = 1024;

  /** Returns the peer key, which the first call generates. */
  Bytes peerKey() {
    if (get("k").isEmpty()) {
      put("k", Bytes.wrap(Libp2p.newKey()));
    }
    return get("k");
  }

  @Nullable PeerId peerAt(Multiaddr address) {
    Bytes id = get("a" + address);
    return id.isEmpty() ? null : new PeerId(id);
  }

  void setPeerAt(Multiaddr address, PeerId peer) {
    put("a" + address, peer.bytes());
  }

  /** Returns the position in a peer's changes; empty = the beginning. */
  Bytes position(PeerId peer) {
    return get("p" + peer);
  }

  void setPosition(PeerId peer, Bytes position) {
    Bytes stored = position(peer);
    if (stored.isEmpty()) {
      write(
          local ->
              local.list(Space.SYNC, key("p")).stream()
                  .skip(POSITIONS_MAX - 1)
                  .forEach(entry -> local.delete(Space.SYNC, entry.key())));
    }
    if (!stored.equals(position)) {
      put("p" + peer, position);
    }
  }

  private Bytes get(String key) {
    try (Transaction transaction = database.begin(true)) {
      byte[] value = transaction.local().get(Space.SYNC, key(key));
      return value == null ? Bytes.EMPTY : Bytes.wrap(value);
    }
  }

  private void put(String key, Bytes value) {
    write(local -> local.put(Space.SYNC, key(key), value.toArray()));
  }

  private void write(Consumer<LocalState> change) {
    ConflictRetry.OWN.execute(
        () -> {
          try (Transaction transaction = database.begin(false)) {
            change.accept(transaction.local());
            transaction.commit();
          }
        });
  }

  private static byte[] key(String text) {
    return Bytes.utf8(text).toArray();
  }
}
