package io.defradb.db.location;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.Frame;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogRecord;
import io.defradb.db.overlay.SpilledWrites;
import io.defradb.multiformats.Cid;
import io.defradb.storage.Snapshot;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The place of a block of a large transaction that is on the disk, but not committed. It is stored
 * only among the spilled writes, in the column family of the index.
 *
 * @param seq the provisional number of its record
 * @param frame the provisional number of that record's frame
 */
public record SpilledBlock(Cid cid, long seq, long frame) {
  /** Adds the place to the spilled writes of a transaction on a snapshot. */
  public void addTo(SpilledWrites spilled, Snapshot snapshot) {
    spilled.add(
        ColumnFamilies.BLOCK_INDEX,
        snapshot.mask().key(cid),
        new ByteSink().cid(cid).varint(seq).varint(frame).toBytes());
  }

  public static SpilledBlock decode(byte[] value) {
    var in = new ByteSource(value);
    return new SpilledBlock(in.cid(), in.varint(), in.varint());
  }

  static @Nullable LogRecord find(SpilledWrites spilled, Snapshot snapshot, Cid cid) {
    byte[] value = spilled.value(ColumnFamilies.BLOCK_INDEX, snapshot.mask().key(cid));
    if (value == null) {
      return null;
    }
    SpilledBlock place = decode(value);
    byte[] frame = Objects.requireNonNull(spilled.value(LogKeys.ENTRIES, LogKeys.seq(place.frame)));
    return Frame.decode(place.frame, frame).find(place.seq);
  }
}
