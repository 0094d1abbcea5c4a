package io.defradb.replication.service.sync;

import io.defradb.crypto.PrivateKey;
import io.defradb.db.Database;
import io.defradb.embedded.sync.SyncSettings;
import io.defradb.libp2p.Libp2p;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerKeys;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.job.follow.SyncRecords;
import org.jspecify.annotations.Nullable;

/**
 * Stores what a sync needs after a restart, in the database's local state. Thread-safe.
 *
 * <pre>
 * 'k'                -> the private peer key
 * 'a' | address text -> ID of the peer that responded there last
 * </pre>
 */
public final class SyncStore {
  private final SyncRecords records;

  /** Uses the local state of a database. */
  public SyncStore(Database database) {
    this.records = new SyncRecords(database);
  }

  /**
   * Returns the peer key of the settings, or else the stored key, which the first call generates.
   */
  public PrivateKey peerKey(SyncSettings settings) {
    Bytes configured = settings.peerKey();
    if (configured == null && records.get("k").isEmpty()) {
      records.put("k", Bytes.wrap(Libp2p.newKey()));
      records.database().sync(); // peers and invitations are bound to the key
    }
    return PeerKeys.decodePrivate(configured == null ? records.get("k") : configured);
  }

  @Nullable PeerId peerAt(Multiaddr address) {
    Bytes id = records.get("a" + address);
    return id.isEmpty() ? null : new PeerId(id);
  }

  void setPeerAt(Multiaddr address, PeerId peer) {
    records.put("a" + address, peer.bytes());
  }
}
