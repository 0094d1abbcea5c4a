package io.defradb.db.log;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a value of the log of store formats 1 and 2, which has one record with whole blocks. See
 * {@code docs/formats/log.md}.
 */
final class CommitPack implements LogRecord {
  private final long seq;
  private final int entryCount;
  private final int blocksOfFirst;
  private final byte[] plain;
  private final int storedBytes;
  private @Nullable List<LogEntry> entries;
  private @Nullable List<EncodedBlock> blocks;

  /** Decodes a value whose first byte, 1 or 2, is the number of its entries. */
  CommitPack(long seq, byte[] stored) {
    var in = new ByteSource(stored);
    this.seq = seq;
    this.entryCount = in.octet();
    this.blocksOfFirst = entryCount == 1 ? 0 : in.small();
    this.plain = Lz4.decompress(in, in.small());
    this.storedBytes = stored.length;
  }

  @Override
  public long seq() {
    return seq;
  }

  @Override
  public long firstSeq() {
    return seq - entryCount + 1;
  }

  @Override
  public List<LogEntry> entries() {
    if (entries == null) {
      var in = new ByteSource(plain);
      LogEntry first = LogCodec.decode(firstSeq(), in.part());
      entries = entryCount == 1 ? List.of(first) : List.of(first, LogCodec.decode(seq, in.part()));
    }
    return entries;
  }

  @Override
  public List<EncodedBlock> blocks() {
    if (blocks == null) {
      var in = new ByteSource(plain);
      for (int i = 0; i < entryCount; i++) {
        in.part();
      }
      List<EncodedBlock> found = new ArrayList<>();
      while (!in.isAtEnd()) {
        byte[] bytes = unfold(in, found);
        found.add(new EncodedBlock(BlockCodec.cid(bytes), bytes, null));
      }
      blocks = found;
    }
    return blocks;
  }

  /** Reads a block, in which the positions of earlier blocks replace their digests. */
  private static byte[] unfold(ByteSource in, List<EncodedBlock> earlier) {
    int length = in.small();
    if (length / Cid.DIGEST_BYTES > in.left()) { // one byte represents a digest at most
      throw ByteSource.corrupt(null);
    }
    byte[] block = new byte[length];
    int at = 0;
    while (at < length) {
      int count = in.count();
      if (count > length - at) {
        throw ByteSource.corrupt(null);
      }
      in.copyTo(block, at, count);
      at += count;
      if (at < length) {
        int place = in.small();
        if (place >= earlier.size() || length - at < Cid.DIGEST_BYTES) {
          throw ByteSource.corrupt(null);
        }
        byte[] digest = earlier.get(place).cid().digest().unsafeArray();
        System.arraycopy(digest, 0, block, at, Cid.DIGEST_BYTES);
        at += Cid.DIGEST_BYTES;
      }
    }
    return block;
  }

  @Override
  public int blocksOfFirst() {
    return entryCount == 1 ? blocks().size() : blocksOfFirst;
  }

  @Override
  public List<Block> outline() {
    return blocks().stream()
        .map(EncodedBlock::bytes)
        .filter(BlockCodec::isCommit)
        .map(BlockCodec::read)
        .toList();
  }

  @Override
  public boolean impliesImage() {
    return false;
  }

  @Override
  public Optional<LogImage> impliedImage() {
    return Optional.empty();
  }

  @Override
  public int storedBytes() {
    return storedBytes;
  }
}
