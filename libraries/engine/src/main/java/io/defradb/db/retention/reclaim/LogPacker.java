package io.defradb.db.retention.reclaim;

import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.Frame;
import io.defradb.db.log.FrameWriter;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.LogRecord;
import io.defradb.db.retention.removal.Footprint;
import io.defradb.db.retention.removal.Garbage;
import io.defradb.db.retention.removal.TouchedRanges;
import io.defradb.db.txn.Inspection;
import io.defradb.db.txn.StoreDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Follows the log, and joins the small frames of short transactions and the values of earlier store
 * formats into full frames. Their records and numbers stay the same. For one thread.
 */
final class LogPacker {
  private static final LocalValue<Long> POSITION =
      LocalValue.of(RecordKind.RECLAIM_PROGRESS, 'j', Codec.U64);

  /** Fewer new entries are left for a later call. */
  private static final int ENTRIES_MIN = 256;

  /** The bytes that one transaction reads. */
  private static final long STEP_BYTES = 1 << 20;

  private final StoreDatabase database;
  private long examinedSeq;

  LogPacker(StoreDatabase database) {
    this.database = database;
  }

  /** Packs the next frames, and returns whether more frames wait. */
  boolean step() {
    long end = database.lastSeq();
    if (end - examinedSeq < ENTRIES_MIN) {
      return false;
    }
    var hasMore = new AtomicBoolean();
    database.rewriteLog(view -> hasMore.set(new Step(view).run()));
    examinedSeq = hasMore.get() ? examinedSeq : end;
    return hasMore.get();
  }

  /** The work of one transaction. */
  private static final class Step {
    private final Inspection view;
    private final List<Frame> group = new ArrayList<>();
    private final TouchedRanges touched = new TouchedRanges();
    private FrameWriter writer = new FrameWriter();
    private long position;
    private long garbage;

    Step(Inspection view) {
      this.view = view;
    }

    /** The frames at the end of the log stay until they fill a frame. */
    boolean run() {
      Transaction transaction = view.transaction();
      long start = POSITION.get(transaction.local()).orElse(0L);
      position = start;
      long bytes = 0;
      try (LogReader.Records log = transaction.log().records(start)) {
        for (Frame frame = log.nextFrame(); frame != null; frame = log.nextFrame()) {
          add(frame);
          bytes += frame.storedBytes();
          if (bytes >= STEP_BYTES && position > start) {
            break;
          }
        }
      }
      if (position > start) {
        POSITION.set(transaction.local(), position);
      }
      if (garbage > 0) {
        Garbage.add(transaction.local(), garbage, touched);
      }
      return bytes >= STEP_BYTES && position > start;
    }

    private void add(Frame frame) {
      if (!frame.isSparse() || !writer.reaches(frame.key())) {
        endGroup();
      }
      if (!frame.isSparse()) {
        position = frame.key();
        return;
      }
      group.add(frame);
      for (LogRecord record : frame.records()) {
        writer.add(record);
      }
      if (writer.isFull()) {
        endGroup();
      }
    }

    private void endGroup() {
      if (group.isEmpty()) {
        return;
      }
      position = group.getLast().key();
      if (group.size() > 1) {
        for (Frame frame : group) {
          view.overlay().delete(LogKeys.ENTRIES, LogKeys.seq(frame.key()));
          garbage += frame.storedBytes() + Footprint.ENTRY_BYTES;
        }
        view.overlay().put(LogKeys.ENTRIES, LogKeys.seq(position), writer.finish(position));
        touched.add(LogKeys.ENTRIES, LogKeys.seq(start()), LogKeys.seq(position));
      }
      group.clear();
      writer = new FrameWriter();
    }

    private long start() {
      return group.getFirst().records().getFirst().firstSeq();
    }
  }
}
