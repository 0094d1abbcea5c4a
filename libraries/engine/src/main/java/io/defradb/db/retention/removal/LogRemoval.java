package io.defradb.db.retention.removal;

import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.location.BlockFinder;
import io.defradb.db.log.Frame;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.log.LogRecord;
import io.defradb.db.overlay.Overlay;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes records of the log with their images. Their frames are written again without them, or
 * deleted. Not thread-safe.
 */
public final class LogRemoval {
  private static final int RECORDS_MAX = 4_096;

  /** Limits the memory of the frames that keep other records, and the bytes that are written. */
  private static final long FRAME_BYTES_MAX = 4 << 20;

  private final Overlay overlay;
  private final BlockFinder blocks;
  private final FieldKeyRemoval fieldKeys;
  private final NavigableSet<Long> removed = new TreeSet<>();

  /** The frames from which some records are removed, by key. */
  private final Map<Long, Part> parts = new HashMap<>();

  private long frameBytes;
  private long bytes;

  private static final class Part {
    private final Frame frame;
    private int left;
    private boolean isPurged;

    Part(Frame frame) {
      this.frame = frame;
      this.left = frame.records().size();
    }
  }

  LogRemoval(Overlay overlay, BlockFinder blocks, FieldKeyRemoval fieldKeys) {
    this.overlay = overlay;
    this.blocks = blocks;
    this.fieldKeys = fieldKeys;
  }

  /** Returns the numbers of the deleted records. */
  public NavigableSet<Long> seqs() {
    return removed;
  }

  /** Returns the {@link Footprint} of the deleted records. */
  public long bytes() {
    return bytes;
  }

  /** Returns whether further records belong into another transaction. */
  public boolean isFull() {
    return removed.size() >= RECORDS_MAX / 2 || frameBytes >= FRAME_BYTES_MAX / 2;
  }

  /** Deletes the record with this number, if it exists. */
  public void remove(long seq) {
    LogRecord record = read(seq);
    if (record != null) {
      remove(record);
    }
  }

  /** Deletes a record like {@link #remove(long)}, with all that its frame says about it. */
  public void purge(long seq) {
    remove(seq);
    blocks
        .log()
        .frame(seq)
        .map(frame -> parts.get(frame.key()))
        .ifPresent(part -> part.isPurged = true);
  }

  void remove(LogRecord record) {
    byte[] key = LogKeys.seq(record.seq());
    byte[] image = record.impliesImage() ? null : overlay.getUntracked(LogKeys.IMAGES, key);
    if (image != null) {
      overlay.delete(LogKeys.IMAGES, key);
    }
    fieldKeys.remove(record);
    removed.add(record.seq());
    bytes += Footprint.of(record, image).total();
    Frame frame = blocks.log().frame(record.seq()).orElseThrow();
    Part part = parts.get(frame.key());
    if (part == null) {
      part = new Part(frame);
      parts.put(frame.key(), part);
      frameBytes += frame.plainBytes();
    }
    if (--part.left == 0) {
      overlay.delete(LogKeys.ENTRIES, LogKeys.seq(frame.key()));
      parts.remove(frame.key());
      frameBytes -= frame.plainBytes();
    }
  }

  /** Returns the record whose last entry has a number, unless it is deleted. */
  @Nullable LogRecord read(long seq) {
    overlay.check();
    return removed.contains(seq)
        ? null
        : blocks.log().record(seq).filter(record -> record.seq() == seq).orElse(null);
  }

  /** Writes the frames that keep some records. */
  void finish() {
    Predicate<LogRecord> isRemoved = record -> removed.contains(record.seq());
    parts.forEach((key, part) -> {
      byte[] rest =
          part.isPurged ? part.frame.withoutTraceOf(isRemoved) : part.frame.without(isRemoved);
      overlay.put(LogKeys.ENTRIES, LogKeys.seq(key), Objects.requireNonNull(rest));
    });
  }

  /**
   * Deletes the commits below a document's heads, the newest first. Returns false if they are too
   * many for this transaction.
   *
   * @param entries receives the entries of the deleted commits, the newest first
   */
  boolean removeHistory(DocumentRecord document, List<LogEntry> entries) {
    Set<Cid> seen = new HashSet<>();
    List<Cid> parents = new ArrayList<>();
    document.heads().forEach(head -> parents.add(head.cid()));
    var open = new TreeSet<>(Set.of(document.lastSeq()));
    while (!open.isEmpty() && removed.size() < RECORDS_MAX && frameBytes < FRAME_BYTES_MAX) {
      LogRecord record = read(Objects.requireNonNull(open.pollLast()));
      if (record != null) {
        remove(record);
        for (int i = record.entries().size() - 1; i >= 0 && record.hasBlocks(); i--) {
          LogEntry entry = record.entries().get(i);
          seen.add(Objects.requireNonNull(entry.cid()));
          entries.add(entry);
          parents.addAll(entry.heads());
        }
      }
      parents.stream().filter(seen::add).forEach(parent -> locate(parent, open));
      parents.clear();
    }
    return open.isEmpty();
  }

  /** Returns the first in the log of the stored commits at or below some commits. */
  Optional<Cid> oldestCommit(Collection<Cid> commits) {
    var open = new TreeSet<Long>();
    commits.forEach(commit -> locate(commit, open));
    Cid oldest = null;
    while (!open.isEmpty()) {
      LogRecord record = read(Objects.requireNonNull(open.pollLast()));
      if (record != null) {
        oldest = record.entries().getFirst().cid();
        record.entries().forEach(entry -> entry.heads().forEach(parent -> locate(parent, open)));
        open.tailSet(record.seq()).clear();
      }
    }
    return Optional.ofNullable(oldest);
  }

  /** Adds the number of the record that contains a block, if any does. */
  private void locate(Cid block, Set<Long> seqs) {
    long seq = blocks.seq(block);
    if (seq != 0) {
      seqs.add(seq);
    }
  }
}
