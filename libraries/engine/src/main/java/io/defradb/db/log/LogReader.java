package io.defradb.db.log;

import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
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

  private static final int CACHED_BYTES_MAX = 1 << 20;

  private final Snapshot snapshot;

  /** The frame that was read last. The next request is usually for a neighbouring entry. */
  private @Nullable Frame cached;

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
    try (Records records = records(0)) {
      LogRecord oldest = records.next();
      return oldest == null ? 1 : oldest.firstSeq();
    }
  }

  public Optional<LogEntry> entry(long seq) {
    return record(seq).map(record -> record.entries().get((int) (seq - record.firstSeq())));
  }

  /** Returns the record that has an entry; empty if the entry does not exist. */
  public Optional<LogRecord> record(long seq) {
    return frame(seq).map(frame -> frame.find(seq));
  }

  /** Returns the only frame that can have an entry. */
  public Optional<Frame> frame(long seq) {
    Frame last = cached;
    if (last != null && last.records().getFirst().firstSeq() <= seq && seq <= last.key()) {
      return Optional.of(last);
    }
    if (seq < 1 || seq > Long.MAX_VALUE - Frame.SPAN_MAX) {
      return Optional.empty();
    }
    var range = new KeyRange(LogKeys.seq(seq), LogKeys.seq(seq + Frame.SPAN_MAX));
    try (Cursor cursor = snapshot.cursor(LogKeys.ENTRIES, range, false)) {
      return cursor.next() ? Optional.of(decode(cursor)) : Optional.empty();
    }
  }

  private Frame decode(Cursor cursor) {
    long key = LogKeys.seq(cursor.key());
    Frame last = cached;
    if (last != null && last.key() == key) {
      return last;
    }
    Frame frame = Frame.decode(key, cursor.value());
    cached = frame.plainBytes() <= CACHED_BYTES_MAX ? frame : null;
    return frame;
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
        .map(record -> record.entries().getLast().time().minus(DISORDER_MAX))
        .filter(earliest -> next(seq).filter(it -> it.time().isBefore(earliest)).isEmpty());
  }

  private Optional<LogRecord> previous(long seq) {
    return frame(seq)
        .flatMap(frame -> lastBefore(frame, seq))
        .or(() -> {
          var earlier = new KeyRange(LogKeys.seq(0), LogKeys.seq(seq));
          try (Cursor cursor = snapshot.cursor(LogKeys.ENTRIES, earlier, true)) {
            return cursor.next() ? lastBefore(decode(cursor), seq) : Optional.empty();
          }
        });
  }

  private static Optional<LogRecord> lastBefore(Frame frame, long seq) {
    return frame.records().stream().filter(it -> it.seq() < seq).reduce((older, newer) -> newer);
  }

  /** Returns an entry's image; empty if it was removed, or if the entry is not about a document. */
  public Optional<LogImage> image(long seq) {
    return impliedImage(seq)
        .or(() -> storedImage(seq))
        .or(() -> storedImage(seq + 1).flatMap(LogImage::ofCreate));
  }

  private Optional<LogImage> impliedImage(long seq) {
    return record(seq)
        .flatMap(record ->
            seq == record.seq()
                ? record.impliedImage()
                : record.impliedImage().flatMap(LogImage::ofCreate));
  }

  private Optional<LogImage> storedImage(long seq) {
    byte[] value = snapshot.get(LogKeys.IMAGES, LogKeys.seq(seq));
    return value == null ? Optional.empty() : Optional.of(LogCodec.decodeImage(value));
  }

  /** Returns the entries with higher numbers, in order. Close the result. */
  public Entries after(long seq) {
    return new Entries(records(seq), seq);
  }

  /** Returns the records with higher numbers, in order. Close the result. */
  public Records records(long afterSeq) {
    return new Records(afterSeq);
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
      return impliedImage(seq).or(() -> advanceTo(seq));
    }

    private Optional<LogImage> advanceTo(long seq) {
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

  /** Iterates over records, or over their frames. */
  public final class Records implements AutoCloseable {
    private final Cursor cursor;
    private final long after;
    private Iterator<LogRecord> rest = Collections.emptyIterator();

    private Records(long after) {
      this.cursor =
          snapshot.cursor(LogKeys.ENTRIES, new KeyRange(LogKeys.seq(after + 1), null), false);
      this.after = after;
    }

    /** Returns the next record, or {@code null} at the end. */
    public @Nullable LogRecord next() {
      while (true) {
        while (rest.hasNext()) {
          LogRecord record = rest.next();
          if (record.seq() > after) {
            return record;
          }
        }
        Frame frame = nextFrame();
        if (frame == null) {
          return null;
        }
        rest = frame.records().iterator();
      }
    }

    /** Returns the next frame, or {@code null} at the end. The first can have earlier records. */
    public @Nullable Frame nextFrame() {
      return cursor.next() ? decode(cursor) : null;
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  /** Iterates over log entries. */
  public static final class Entries implements LogCursor {
    private final Records records;
    private final long after;
    private @Nullable LogEntry second;

    private Entries(Records records, long after) {
      this.records = records;
      this.after = after;
    }

    /** Returns the remaining entries. They are read as the stream needs them. */
    public Stream<LogEntry> stream() {
      return Stream.generate(this::next).takeWhile(Objects::nonNull).map(Objects::requireNonNull);
    }

    @Override
    public @Nullable LogEntry next() {
      LogEntry next = second;
      second = null;
      LogRecord record = next == null ? records.next() : null;
      if (record == null) {
        return next;
      }
      List<LogEntry> entries = record.entries();
      LogEntry first = entries.getFirst();
      LogEntry last = entries.getLast();
      if (first.seq() == last.seq() || first.seq() <= after) {
        return last;
      }
      second = last;
      return first;
    }

    @Override
    public void close() {
      records.close();
    }
  }
}
