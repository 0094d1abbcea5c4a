package io.defradb.db.log;

import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries and document images of the node's change log by sequence number, from one store
 * snapshot. The caller closes the snapshot. Not thread-safe.
 */
public final class LogReader {
  /** The tolerated time by which an entry of a concurrent transaction is newer than a later one. */
  private static final Duration DISORDER_MAX = Duration.ofSeconds(1);

  private final Snapshot snapshot;

  public LogReader(Snapshot snapshot) {
    this.snapshot = snapshot;
  }

  /** Returns the highest sequence number; 0 for an empty log. */
  public long newestSeq() {
    try (Cursor cursor = snapshot.cursor(LogKeys.ENTRIES, KeyRange.ALL, true)) {
      return cursor.next() ? LogKeys.seq(cursor.key()) : 0;
    }
  }

  /** Returns the lowest sequence number; 1 for an empty log. */
  public long oldestSeq() {
    try (Entries entries = after(0)) {
      LogEntry oldest = entries.next();
      return oldest == null ? 1 : oldest.seq();
    }
  }

  public Optional<LogEntry> entry(long seq) {
    List<LogEntry> found = entries(seq);
    for (LogEntry entry : found.isEmpty() ? entries(seq + 1) : found) {
      if (entry.seq() == seq) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }

  /**
   * Returns whether the entry that a reader has seen belongs to another copy of this log, as after
   * a restore. If this log has removed the entry with that number, the entries around it decide.
   */
  public boolean isOfOtherCopy(long seq, Instant time) {
    return entry(seq)
        .map(entry -> !entry.time().equals(time))
        .or(() -> earliestTime(seq).map(earliest -> earliest.isAfter(time)))
        .orElse(false);
  }

  /** Returns the earliest time of a removed entry; empty if the clock was set back around it. */
  private Optional<Instant> earliestTime(long seq) {
    return previous(seq)
        .map(entry -> entry.time().minus(DISORDER_MAX))
        .filter(earliest -> next(seq).filter(it -> it.time().isBefore(earliest)).isEmpty());
  }

  private Optional<LogEntry> previous(long seq) {
    var earlier = new KeyRange(LogKeys.seq(0), LogKeys.seq(seq));
    try (Cursor cursor = snapshot.cursor(LogKeys.ENTRIES, earlier, true)) {
      return cursor.next() ? entry(LogKeys.seq(cursor.key())) : Optional.empty();
    }
  }

  private List<LogEntry> entries(long seq) {
    byte[] value = snapshot.get(LogKeys.ENTRIES, LogKeys.seq(seq));
    return value == null ? List.of() : CommitPack.entries(seq, value);
  }

  /**
   * Returns the entry that a block belongs to; empty if it does not exist.
   *
   * @param seq the number under which the block is stored
   * @param place the block's position in that stored value
   */
  public Optional<LogEntry> entryOf(long seq, int place) {
    byte[] value = snapshot.get(LogKeys.ENTRIES, LogKeys.seq(seq));
    return value == null ? Optional.empty() : Optional.of(CommitPack.entryOf(seq, place, value));
  }

  /**
   * Returns the blocks of an entry, together with those of an entry that shares its stored value;
   * empty if the entry does not exist.
   */
  public Optional<CommitPack> pack(long seq) {
    return stored(seq).or(() -> stored(seq + 1).filter(pack -> pack.entryCount() > 1));
  }

  private Optional<CommitPack> stored(long seq) {
    byte[] value = snapshot.get(LogKeys.ENTRIES, LogKeys.seq(seq));
    return value == null ? Optional.empty() : Optional.of(CommitPack.decode(value));
  }

  /** Returns an entry's image; empty if it was removed, or if the entry is not about a document. */
  public Optional<LogImage> image(long seq) {
    return storedImage(seq).or(() -> storedImage(seq + 1).flatMap(LogImage::ofCreate));
  }

  private Optional<LogImage> storedImage(long seq) {
    byte[] value = snapshot.get(LogKeys.IMAGES, LogKeys.seq(seq));
    return value == null ? Optional.empty() : Optional.of(LogCodec.decodeImage(value));
  }

  /** Returns the entries with higher numbers, in order. Close the result. */
  public Entries after(long seq) {
    return new Entries(valuesAfter(seq), seq);
  }

  /** Returns the stored values with higher numbers; see {@link CommitPack}. Close the result. */
  public Cursor valuesAfter(long seq) {
    return snapshot.cursor(LogKeys.ENTRIES, new KeyRange(LogKeys.seq(seq + 1), null), false);
  }

  /** Returns the first entry with a higher number. */
  public Optional<LogEntry> next(long seq) {
    try (Entries entries = after(seq)) {
      return Optional.ofNullable(entries.next());
    }
  }

  /** Returns a reader for the images of entries in ascending order. Close it. */
  public Images images() {
    return new Images();
  }

  /**
   * Reads images of entries that are mostly close together. It moves a cursor to the next image,
   * which is faster than a look-up. Distant or earlier images are looked up.
   */
  public final class Images implements AutoCloseable {
    private static final int STEPS_MAX = 4;

    private @Nullable Cursor cursor;
    private long lastSeq;
    private long reached;

    private Images() {}

    /**
     * Returns an entry's image; empty if it was removed, or if the entry is not about a document.
     */
    public Optional<LogImage> find(long seq) {
      boolean isNear = seq > lastSeq && seq - lastSeq <= STEPS_MAX;
      lastSeq = seq;
      if (!isNear) {
        close();
        return image(seq);
      }
      Cursor images = cursor;
      if (images == null) {
        images = snapshot.cursor(LogKeys.IMAGES, new KeyRange(LogKeys.seq(seq), null), false);
        cursor = images;
        reached = 0;
      }
      while (reached < seq) {
        reached = images.next() ? LogKeys.seq(images.key()) : Long.MAX_VALUE;
      }
      if (reached > seq + 1) {
        return Optional.empty();
      }
      LogImage found = LogCodec.decodeImage(images.value());
      return reached == seq ? Optional.of(found) : found.ofCreate();
    }

    @Override
    public void close() {
      if (cursor != null) {
        cursor.close();
        cursor = null;
      }
    }
  }

  /** Iterates over log entries. */
  public static final class Entries implements AutoCloseable {
    private final Cursor cursor;
    private final long after;
    private @Nullable LogEntry second;

    private Entries(Cursor cursor, long after) {
      this.cursor = cursor;
      this.after = after;
    }

    /** Returns the remaining entries. They are read as the stream needs them. */
    public Stream<LogEntry> stream() {
      return Stream.generate(this::next).takeWhile(Objects::nonNull).map(Objects::requireNonNull);
    }

    /** Returns the next entry, or {@code null} at the end. */
    public @Nullable LogEntry next() {
      LogEntry next = second;
      if (next != null || !cursor.next()) {
        second = null;
        return next;
      }
      List<LogEntry> entries = CommitPack.entries(LogKeys.seq(cursor.key()), cursor.value());
      LogEntry first = entries.get(0);
      LogEntry last = entries.get(entries.size() - 1);
      if (first.seq() == last.seq() || first.seq() <= after) {
        return last;
      }
      second = last;
      return first;
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
