package io.defradb.db.removal;

import io.defradb.db.keys.BlockLocation;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.log.CommitPack;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogKeys;
import io.defradb.db.overlay.Overlay;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Deletes whole values of the log, with their images and the locations of their blocks. Not
 * thread-safe.
 */
public final class LogRemoval {
  private static final int BLOCKS_MAX = 32_768;
  private static final int VALUES_MAX = 4_096;

  private final Overlay overlay;
  private final FieldKeyRemoval fieldKeys;
  private final Map<Long, List<Cid>> values = new HashMap<>();
  private int blocks;
  private long bytes;

  /** A value of the log. {@code seq} is that of its last entry. */
  public record Stored(long seq, List<LogEntry> entries, CommitPack pack, int length) {}

  LogRemoval(Overlay overlay, FieldKeyRemoval fieldKeys) {
    this.fieldKeys = fieldKeys;
    this.overlay = overlay;
  }

  /** Returns the blocks of each deleted value, by its sequence number. */
  public Map<Long, List<Cid>> values() {
    return values;
  }

  /** Returns the {@link Footprint} of the deleted values. */
  public long bytes() {
    return bytes;
  }

  /** Returns whether further values belong into another transaction. */
  public boolean isFull() {
    return values.size() >= VALUES_MAX / 2 || blocks >= BLOCKS_MAX / 2;
  }

  /** Deletes the value with this number, if it exists. */
  public void remove(long seq) {
    Stored value = read(seq);
    if (value != null) {
      remove(value);
    }
  }

  void remove(Stored value) {
    byte[] key = LogKeys.seq(value.seq);
    byte[] image = overlay.getUntracked(LogKeys.IMAGES, key);
    overlay.delete(LogKeys.ENTRIES, key);
    if (image != null) {
      overlay.delete(LogKeys.IMAGES, key);
    }
    fieldKeys.remove(value);
    values.put(value.seq, value.pack.cids());
    blocks += value.pack.size();
    bytes += Footprint.of(value.entries, value.length, image).total();
  }

  @Nullable Stored read(long seq) {
    byte[] value = overlay.getUntracked(LogKeys.ENTRIES, LogKeys.seq(seq));
    return value == null
        ? null
        : new Stored(seq, CommitPack.entries(seq, value), CommitPack.decode(value), value.length);
  }

  /**
   * Deletes the commits below a document's heads, the newest first. Returns false if they are too
   * many for this transaction.
   *
   * @param removed receives the entries of the deleted commits, the newest first
   */
  boolean removeHistory(DocumentRecord record, List<LogEntry> removed) {
    Set<Cid> seen = new HashSet<>();
    List<Cid> parents = new ArrayList<>();
    record.heads().forEach(head -> parents.add(head.cid()));
    var open = new TreeSet<>(Set.of(record.lastSeq()));
    while (!open.isEmpty() && values.size() < VALUES_MAX && blocks < BLOCKS_MAX) {
      Stored value = read(Objects.requireNonNull(open.pollLast()));
      if (value != null) {
        remove(value);
        for (int i = value.entries.size() - 1; i >= 0 && value.pack.size() > 0; i--) {
          LogEntry entry = value.entries.get(i);
          seen.add(Objects.requireNonNull(entry.cid()));
          removed.add(entry);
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
      Stored value = read(Objects.requireNonNull(open.pollLast()));
      if (value != null) {
        oldest = value.entries.get(0).cid();
        value.entries.forEach(entry -> entry.heads().forEach(parent -> locate(parent, open)));
        open.tailSet(value.seq).clear();
      }
    }
    return Optional.ofNullable(oldest);
  }

  /** Adds the number of the value that contains a block, if any does. */
  private void locate(Cid block, Set<Long> seqs) {
    byte[] location = overlay.getUntracked(ColumnFamilies.CID, BlockLocation.key(block));
    if (location != null) {
      seqs.add(BlockLocation.decode(location).seq());
    }
  }
}
