package io.defradb.db.log;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One stored value of the log: consecutive records that are compressed and encrypted together. No
 * frame depends on another frame. The format is in {@code docs/formats/log.md}. Not thread-safe.
 */
public final class Frame {
  /** The size of the records at which a frame is full. */
  static final int PLAIN_BYTES = 12 << 10;

  /** A frame's key is less than this above the number of its first entry. */
  static final int SPAN_MAX = 1024;

  private static final int PLAIN = 3;
  private static final int COMPRESSED = 4;

  /** Shorter frames consist mostly of IDs, digests and signatures. */
  private static final int COMPRESSED_FROM = 1024;

  private final long key;
  private final List<LogRecord> records;
  private final int storedBytes;

  /** {@code null} for a value of store format 1 or 2. */
  private final @Nullable Layout layout;

  /** The place of a record among the plain bytes. */
  record Slot(long seq, int start, int length) {
    int end() {
      return start + length;
    }
  }

  /** The plain bytes, in which the dictionary follows the records. */
  @SuppressWarnings("ArrayRecordComponent") // it is never compared
  private record Layout(byte[] plain, int dictionaryStart, int dictionaryEnd) {}

  private Frame(long key, List<LogRecord> records, int storedBytes, @Nullable Layout layout) {
    this.key = key;
    this.records = records;
    this.storedBytes = storedBytes;
    this.layout = layout;
  }

  /** Decodes a stored value of any format. Throws CORRUPT. */
  public static Frame decode(long key, byte[] stored) {
    var head = new ByteSource(stored);
    int type = head.octet();
    if (isOfOlderFormat(stored)) {
      return new Frame(key, List.of(new CommitPack(key, stored)), stored.length, null);
    }
    int recordBytes = head.small();
    byte[] plain =
        switch (type) {
          case PLAIN -> head.raw(head.left());
          case COMPRESSED -> Lz4.decompress(head, head.small());
          default -> throw ByteSource.corrupt(null);
        };
    if (recordBytes > plain.length) {
      throw ByteSource.corrupt(null);
    }
    var in = new ByteSource(plain, recordBytes, plain.length);
    var dictionary = FramedRecord.Dictionary.read(in);
    var layout = new Layout(plain, recordBytes, in.at());
    double compression = Math.min(1, (double) stored.length / plain.length);
    List<LogRecord> records = new ArrayList<>();
    long seq = key - in.small();
    int start = 0;
    while (!in.isAtEnd()) {
      seq += in.small();
      var slot = new Slot(seq, start, in.small());
      if (slot.length == 0 || slot.length > recordBytes - start || seq > key) {
        throw ByteSource.corrupt(null);
      }
      records.add(new FramedRecord(dictionary, plain, slot, compression));
      start = slot.end();
    }
    if (start != recordBytes || records.isEmpty()) {
      throw ByteSource.corrupt(null);
    }
    return new Frame(key, records, stored.length, layout);
  }

  /** Returns whether a program of store format 1 or 2 has written a value. */
  public static boolean isOfOlderFormat(byte[] stored) {
    return stored.length > 0 && (stored[0] == 1 || stored[0] == 2);
  }

  /** Appends the list of records to their bytes and their dictionary, and compresses them. */
  static byte[] encode(ByteSink plain, int recordBytes, List<Slot> slots, long key) {
    long seq = slots.getFirst().seq;
    plain.varint(key - seq);
    for (Slot slot : slots) {
      plain.varint(slot.seq - seq).varint(slot.length);
      seq = slot.seq;
    }
    var head = new ByteSink(16);
    if (plain.length() < COMPRESSED_FROM) {
      return head.octet(PLAIN).varint(recordBytes).raw(plain.array(), 0, plain.length()).toBytes();
    }
    return Lz4.compress(
        head.octet(COMPRESSED).varint(recordBytes).varint(plain.length()).toBytes(), plain);
  }

  /** Returns the number under which it is stored. No entry of the frame has a greater number. */
  public long key() {
    return key;
  }

  public List<LogRecord> records() {
    return records;
  }

  public int storedBytes() {
    return storedBytes;
  }

  /** Returns the memory of the decoded bytes. */
  public int plainBytes() {
    return layout == null ? storedBytes : layout.plain.length;
  }

  /** Returns whether the records would take notably less space in a frame with their neighbours. */
  public boolean isSparse() {
    return layout == null ? storedBytes < PLAIN_BYTES : layout.dictionaryStart < PLAIN_BYTES / 4;
  }

  /** Returns the record that has an entry, or {@code null}. */
  public @Nullable LogRecord find(long seq) {
    int low = 0;
    int high = records.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (records.get(middle).seq() < seq) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low < records.size() && records.get(low).firstSeq() <= seq ? records.get(low) : null;
  }

  /**
   * Like {@link #without}, but slower. The result also lacks the names, signers and peers of the
   * removed records.
   */
  public byte @Nullable [] withoutTraceOf(Predicate<LogRecord> isRemoved) {
    List<LogRecord> kept = records.stream().filter(isRemoved.negate()).toList();
    var writer = new FrameWriter();
    kept.forEach(writer::add);
    return kept.isEmpty() ? null : writer.finish(key);
  }

  /**
   * Returns the value to store under the same key after at least one record was removed; {@code
   * null} if no record remains.
   */
  public byte @Nullable [] without(Predicate<LogRecord> isRemoved) {
    if (layout == null) {
      return null;
    }
    var out = new ByteSink();
    List<Slot> slots = new ArrayList<>();
    for (LogRecord record : records) {
      if (!isRemoved.test(record)) {
        Slot slot = ((FramedRecord) record).slot();
        slots.add(slot);
        out.raw(layout.plain, slot.start, slot.length);
      }
    }
    int recordBytes = out.length();
    out.raw(layout.plain, layout.dictionaryStart, layout.dictionaryEnd - layout.dictionaryStart);
    return slots.isEmpty() ? null : encode(out, recordBytes, slots, key);
  }
}
