package io.defradb.replication.sync;

import io.defradb.db.Database;
import io.defradb.libp2p.Libp2p;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.follow.SyncRecords;
import org.jspecify.annotations.Nullable;

/**
 * Stores what a sync needs after a restart, in the database's local state. Thread-safe.
 *
 * <pre>
 * 'k'                -> the private peer key
 * 'a' | address text -> ID of the peer that responded there last
 * </pre>
 */
final class SyncStore {
  private final SyncRecords records;

  SyncStore(Database database) {
    this.records = new SyncRecords(database);
  }

  /** Returns the peer key, which the first call generates. */
  Bytes peerKey() {
    if (records.get("k").isEmpty()) {
      records.put("k", Bytes.wrap(Libp2p.newKey()));
    }
    return records.get("k");
  }

  @Nullable PeerId peerAt(Multiaddr address) {
    Bytes id = records.get("a" + address);
    return id.isEmpty() ? null : new PeerId(id);
  }

  void setPeerAt(Multiaddr address, PeerId peer) {
    records.put("a" + address, peer.bytes());
  }
}
