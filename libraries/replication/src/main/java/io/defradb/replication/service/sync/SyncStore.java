package io.defradb.replication.service.sync;

import io.defradb.crypto.PrivateKey;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.embedded.sync.SyncSettings;
import io.defradb.libp2p.Libp2p;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.peer.PeerKeys;
import io.defradb.multiformats.Bytes;
import java.util.Optional;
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
  private static final LocalValue<Bytes> PEER_KEY = LocalValue.of(RecordKind.PEER_KEY, Codec.BYTES);
  private static final LocalTable<String, PeerId> PEERS =
      LocalTable.of(
          RecordKind.PEER_ADDRESS, Codec.UTF8, Codec.BYTES.map(PeerId::new, PeerId::bytes));

  private final Database database;

  /** Uses the local state of a database. */
  public SyncStore(Database database) {
    this.database = database;
  }

  /**
   * Returns the peer key of the settings, or else the stored key, which the first call generates.
   */
  public PrivateKey peerKey(SyncSettings settings) {
    Bytes key =
        Optional.ofNullable(settings.peerKey())
            .or(() -> database.read(it -> PEER_KEY.get(it.local())))
            .orElseGet(this::generateKey);
    return PeerKeys.decodePrivate(key);
  }

  private Bytes generateKey() {
    Bytes key = Bytes.wrap(Libp2p.newKey());
    ConflictRetry.OWN.commit(database, it -> PEER_KEY.set(it.local(), key));
    database.sync(); // peers and invitations are bound to the key
    return key;
  }

  @Nullable PeerId peerAt(Multiaddr address) {
    return database.read(it -> PEERS.get(it.local(), address.toString())).orElse(null);
  }

  void setPeerAt(Multiaddr address, PeerId peer) {
    ConflictRetry.OWN.commit(database, it -> PEERS.put(it.local(), address.toString(), peer));
  }
}
