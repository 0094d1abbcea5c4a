package io.defradb.db.log;

import io.defradb.dag.Block;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A record that a {@link FrameWriter} has written. Its blocks are rebuilt on request. */
final class FramedRecord implements LogRecord {
  static final int PAIR = 1;
  static final int IMPLIES_IMAGE = 1 << 1;
  static final int HAS_UUID = 1 << 2;
  static final int HAS_DOC_TEXT = 1 << 3;

  /** Limits the memory for a damaged record. Older stores have commits above today's limit. */
  private static final long REBUILT_BYTES_MAX = 1L << 30;

  /** Smaller records count without compression, which depends on their neighbours. */
  private static final int COMPRESSED_FROM = 1024;

  private final Dictionary dictionary;
  private final byte[] plain;
  private final Frame.Slot slot;
  private final double compression;
  private @Nullable List<LogEntry> entries;
  private @Nullable List<EncodedBlock> blocks;
  private int blocksOfFirst;

  /** The time, names and shapes that the records of a frame share. */
  record Dictionary(Instant time, SymbolReader symbols, List<EntryShape> shapes) {
    static Dictionary read(ByteSource in) {
      Instant time = plus(Instant.EPOCH, in.signed(), in.varint());
      var symbols = new SymbolReader(in.list(ByteSource::prefixed));
      return new Dictionary(time, symbols, in.list(shape -> EntryShape.read(shape, symbols)));
    }
  }

  FramedRecord(Dictionary dictionary, byte[] plain, Frame.Slot slot, double compression) {
    this.dictionary = dictionary;
    this.plain = plain;
    this.slot = slot;
    this.compression = compression;
  }

  Frame.Slot slot() {
    return slot;
  }

  private boolean has(int flag) {
    return (plain[slot.start()] & flag) != 0;
  }

  @Override
  public long seq() {
    return slot.seq();
  }

  @Override
  public long firstSeq() {
    return has(PAIR) ? slot.seq() - 1 : slot.seq();
  }

  @Override
  public List<LogEntry> entries() {
    if (entries == null) {
      entries = new Reading(true).entries;
    }
    return entries;
  }

  @Override
  public List<EncodedBlock> blocks() {
    if (blocks == null) {
      var reading = new Reading(true);
      reading.readRest(decoder -> reading.built.add(decoder.next()));
      Cid commit = reading.entries.getLast().cid();
      if (commit != null
          && !reading.built.isEmpty()
          && reading.built.stream().noneMatch(block -> block.cid().equals(commit))) {
        throw new DefraException(
            ErrorCode.CORRUPT, "a block does not match its CID", "CID", commit);
      }
      entries = reading.entries;
      blocks = reading.built;
    }
    return blocks;
  }

  @Override
  public int blocksOfFirst() {
    var _ = entries();
    return blocksOfFirst;
  }

  @Override
  public List<Block> outline() {
    var reading = new Reading(false);
    reading.readRest(reading::addOutline);
    return reading.outline;
  }

  @Override
  public boolean impliesImage() {
    return has(IMPLIES_IMAGE);
  }

  @Override
  public Optional<LogImage> impliedImage() {
    if (!impliesImage()) {
      return Optional.empty();
    }
    var reading = new Reading(false);
    int ofFirst = reading.outline.size();
    reading.readRest(reading::addOutline);
    List<Block> all = reading.outline;
    return Optional.of(
        LogImage.impliedBy(
            has(PAIR) ? all.subList(0, ofFirst) : null, all.subList(ofFirst, all.size())));
  }

  @Override
  public int storedBytes() {
    return Math.max(Math.min(slot.length(), COMPRESSED_FROM), (int) (slot.length() * compression));
  }

  private static Instant plus(Instant time, long seconds, long nanos) {
    try {
      return time.plusSeconds(seconds).plusNanos(nanos);
    } catch (DateTimeException | ArithmeticException e) {
      throw ByteSource.corrupt(e);
    }
  }

  /** One pass over the record, which stops before the blocks of the last entry. */
  private final class Reading {
    private final ByteSource in = new ByteSource(plain, slot.start() + 1, slot.end());
    private final BlockDecoder decoder =
        new BlockDecoder(in, dictionary.symbols, REBUILT_BYTES_MAX);
    private final List<EncodedBlock> built = new ArrayList<>();
    private final List<Block> outline = new ArrayList<>();
    private final @Nullable DocId docId;
    private final List<LogEntry> entries;
    private final int rest;

    /** Without {@code isRebuilding}, the first of two entries can lack its CID. */
    Reading(boolean isRebuilding) {
      docId =
          has(HAS_UUID)
              ? Uuids.docId(in.raw(Uuids.BYTES), 0)
              : has(HAS_DOC_TEXT) ? new DocId(in.text()) : null;
      decoder.assume(docId);
      if (has(PAIR)) {
        blocksOfFirst = in.count();
        for (int i = 0; i < blocksOfFirst; i++) {
          if (isRebuilding) {
            built.add(decoder.next());
          } else {
            addOutline(decoder);
          }
        }
        LogEntry first = entry(firstSeq(), null);
        entries = List.of(first, entry(seq(), first));
        rest = in.count();
      } else {
        entries = List.of(entry(seq(), null));
        rest = in.count();
        blocksOfFirst = rest;
      }
    }

    void addOutline(BlockDecoder from) {
      Block block = from.nextOutline();
      if (block != null) {
        outline.add(block);
      }
    }

    void readRest(Consumer<BlockDecoder> step) {
      for (int i = 0; i < rest; i++) {
        step.accept(decoder);
      }
      if (!in.isAtEnd()) {
        throw ByteSource.corrupt(null);
      }
    }

    private LogEntry entry(long seq, @Nullable LogEntry first) {
      int number = in.small();
      if (number >= dictionary.shapes.size()) {
        throw ByteSource.corrupt(null);
      }
      EntryShape shape = dictionary.shapes.get(number);
      long height = in.varint();
      Cid ofFirst = first == null ? null : first.cid();
      List<Cid> heads =
          !shape.has(EntryShape.FOLLOWS_FIRST)
              ? in.list(_ -> cid())
              : ofFirst == null ? List.of() : List.of(ofFirst);
      List<Conflict> conflicts =
          shape.has(EntryShape.HAS_CONFLICTS) ? LogCodec.readConflicts(in) : List.of();
      long seconds = in.signed();
      long txnIndex = in.signed() + (first == null ? 0 : first.txnIndex());
      Instant time = plus(first == null ? dictionary.time : first.time(), seconds, in.signed());
      Cid cid = shape.has(EntryShape.HAS_CID) ? cid() : null;
      if (shape.has(EntryShape.CID_OF_BLOCK) && !built.isEmpty()) {
        cid = built.getLast().cid();
      }
      return new LogEntry(
          seq,
          (int) txnIndex,
          shape.txnSize(),
          shape.kind(),
          shape.op(),
          cid,
          docId,
          shape.schemaVersionId(),
          shape.fields(),
          height,
          heads,
          time,
          shape.origin(),
          shape.signer(),
          shape.has(EntryShape.IS_DELETED),
          shape.has(EntryShape.IS_WAITING),
          conflicts,
          shape.user());
    }

    private Cid cid() {
      return new Cid(in.small(), Bytes.wrap(in.raw(Cid.DIGEST_BYTES)));
    }
  }
}
