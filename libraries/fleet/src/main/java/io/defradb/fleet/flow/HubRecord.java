package io.defradb.fleet.flow;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.changes.Checkpoints;
import io.defradb.replication.job.follow.SyncRecords;
import java.util.List;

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
  private static final String PREFIX = "h";

  /** Returns the hubs that have a record. */
  static List<PeerId> hubs(SyncRecords records) {
    return records.keys(PREFIX).stream()
        .map(key -> PeerId.parse(key.substring(PREFIX.length())))
        .toList();
  }

  static HubRecord load(SyncRecords records, PeerId hub) {
    var in = new ByteSource(records.get(PREFIX + hub).toArray());
    return in.isAtEnd()
        ? UNKNOWN
        : new HubRecord(in.prefixed(), in.prefixed(), in.varint(), in.varint(), in.varint());
  }

  static void delete(SyncRecords records, PeerId hub) {
    records.forgetPosition(hub);
    Checkpoints.remove(records.database(), hub);
    records.delete(PREFIX + hub);
  }

  void store(SyncRecords records, PeerId hub) {
    var out = new ByteSink().prefixed(instance).prefixed(position).varint(confirmed);
    Bytes value = Bytes.wrap(out.varint(checked).varint(checkEnd).toBytes());
    if (!value.equals(records.get(PREFIX + hub))) {
      records.put(PREFIX + hub, value);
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
