package io.defradb.fleet.flow;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.PeerCodec;
import io.defradb.replication.gate.changes.Checkpoints;
import io.defradb.replication.job.follow.SyncRecords;
import java.util.List;
import java.util.Optional;

/**
 * A member's record of the commits that a hub has from it. The numbers are positions in the
 * member's log.
 *
 * @param instance the hub's run in which the check began; empty = a new check is needed
 * @param position a position in the hub's log
 * @param confirmed the hub has everything up to here, as long as its log contains {@code position}
 * @param checked the progress of the check
 * @param checkEnd the end of the member's log when the check began
 */
record HubRecord(Bytes instance, Bytes position, long confirmed, long checked, long checkEnd) {
  private static final HubRecord UNKNOWN = new HubRecord(Bytes.EMPTY, Bytes.EMPTY, 0, 0, 0);
  private static final LocalTable<PeerId, HubRecord> RECORDS =
      LocalTable.of(
          RecordKind.HUB_CONFIRMATION,
          PeerCodec.KEY,
          new Codec<>(
              (it, out) ->
                  out.prefixed(it.instance)
                      .prefixed(it.position)
                      .varint(it.confirmed)
                      .varint(it.checked)
                      .varint(it.checkEnd),
              in ->
                  new HubRecord(
                      in.prefixed(), in.prefixed(), in.varint(), in.varint(), in.varint())));

  /** Returns the hubs that have a record. */
  static List<PeerId> hubs(Database database) {
    return database.read(it -> RECORDS.keys(it.local()));
  }

  static HubRecord load(Database database, PeerId hub) {
    return database.read(it -> RECORDS.get(it.local(), hub)).orElse(UNKNOWN);
  }

  static void delete(Database database, PeerId hub) {
    new SyncRecords(database).forgetPosition(hub);
    Checkpoints.remove(database, hub);
    ConflictRetry.OWN.commit(database, it -> RECORDS.delete(it.local(), hub));
  }

  void store(Database database, PeerId hub) {
    if (!database.read(it -> RECORDS.get(it.local(), hub)).equals(Optional.of(this))) {
      ConflictRetry.OWN.commit(database, it -> RECORDS.put(it.local(), hub, this));
    }
  }

  HubRecord withoutInstance() {
    return new HubRecord(Bytes.EMPTY, position, confirmed, checked, checkEnd);
  }

  HubRecord withChecked(long seq) {
    return new HubRecord(instance, position, confirmed, seq, checkEnd);
  }

  HubRecord withConfirmed(Bytes hubPosition, long seq) {
    return new HubRecord(instance, hubPosition, seq, checked, checkEnd);
  }
}
