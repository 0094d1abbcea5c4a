package io.defradb.db.location;

import io.defradb.cache.LruMap;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.LogRecord;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.overlay.SpilledWrites;
import io.defradb.multiformats.Cid;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the applied blocks that a transaction sees, except its own commits that are still in
 * memory. The index only proposes records, and each is checked, so a false or outdated entry does
 * no harm. Not thread-safe.
 */
public final class BlockFinder {
  private static final int REMEMBERED_MAX = 1024;

  private final IndexSnapshot index;
  private final Overlay overlay;
  private final LogReader log;

  /** The record of each block that was searched; 0 = the snapshot lacks the block. */
  private final Map<Cid, Long> seqs = new LruMap<>(REMEMBERED_MAX);

  /** Creates a finder for an overlay on {@link IndexSnapshot#store}. */
  public BlockFinder(IndexSnapshot index, Overlay overlay) {
    this.index = index;
    this.overlay = overlay;
    this.log = new LogReader(index.store());
  }

  /** Returns the reader of the snapshot's log, which caches the frame of the last block. */
  public LogReader log() {
    return log;
  }

  /** Returns the newest record that has a block, or {@code null}. Throws CORRUPT. */
  public @Nullable LogRecord record(Cid cid) {
    overlay.check();
    SpilledWrites spilled = overlay.spilled();
    LogRecord found = spilled == null ? null : SpilledBlock.find(spilled, index.store(), cid);
    if (found != null) {
      return found;
    }
    Long known = seqs.get(cid);
    if (known != null) {
      return known == 0 ? null : log.record(known).orElseThrow();
    }
    found = index.find(cid, seq -> recordWith(cid, seq));
    seqs.put(cid, found == null ? 0 : found.seq());
    return found;
  }

  /** Like {@link #record}, but faster, and an older copy of the block may be found instead. */
  public @Nullable LogRecord anyRecord(Cid cid) {
    if (overlay.spilled() != null || seqs.containsKey(cid)) {
      return record(cid);
    }
    overlay.check();
    return index.findAny(cid, seq -> recordWith(cid, seq));
  }

  private @Nullable LogRecord recordWith(Cid cid, long seq) {
    return log.record(seq).filter(it -> it.entryOf(cid) != null).orElse(null);
  }

  /** Returns the number of {@link #record}; 0 if there is none. */
  public long seq(Cid cid) {
    Long known = overlay.spilled() == null ? seqs.get(cid) : null;
    if (known != null) {
      return known;
    }
    LogRecord found = record(cid);
    return found == null ? 0 : found.seq();
  }

  /** Returns the entry that a block came with, or {@code null}. */
  public @Nullable LogEntry entry(Cid cid) {
    LogRecord found = record(cid);
    return found == null ? null : found.entryOf(cid);
  }

  public @Nullable EncodedBlock block(Cid cid) {
    LogRecord found = record(cid);
    return found == null ? null : found.block(cid);
  }

  /** Returns whether the index leads from a block of a stored record to any copy of the block. */
  public boolean isIndexed(Cid cid, LogRecord record) {
    return index.contains(cid, record.seq()) || record(cid) != null;
  }
}
