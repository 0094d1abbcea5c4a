package io.defradb.db.log;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * The storage format of a commit in the change log, which compresses the log entry and the commit's
 * blocks together with LZ4. One value is used because they repeat DocID, version ID and signer, and
 * an encrypted value cannot be compressed afterwards. If a block contains the CID of an earlier
 * one, only that block's position is stored: a digest cannot be compressed, but is recalculated
 * from the bytes.
 *
 * <p>If one document is created by two consecutive commits, both share one value, stored under the
 * second one's sequence number. This saves the fixed cost of a value.
 *
 * <pre>
 * 01 | length of the plain bytes varint | LZ4 of: entry | block*
 * 02 | number of the first entry's blocks varint | length of the plain bytes varint
 *    | LZ4 of: entry | entry | block*
 * entry: length-prefixed (varint)
 * block: length varint, then until it is full: count varint, bytes
 *        | position varint of an earlier block, for its digest (32 bytes)
 * </pre>
 *
 * Not thread-safe.
 */
public final class CommitPack {
  private static final int ENTRIES_MAX = 2;
  private static final int PLAIN_BYTES_MAX = 64 << 20;

  /**
   * The maximum compression ratio of LZ4. Limits the length when reading: older stores contain
   * packs above {@link #PLAIN_BYTES_MAX}.
   */
  private static final int LZ4_RATIO_MAX = 255;

  /** The bytes before the digest in a CID: version 1, DAG-CBOR, sha2-256, 32 bytes. */
  private static final int CID_HEAD = 0x01711220;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final int LENGTH_BYTES_MAX = 5;
  private static final ThreadLocal<Lz4Writer> LZ4 = ThreadLocal.withInitial(Lz4Writer::new);

  private final int entryCount;
  private final List<byte[]> blocks = new ArrayList<>();
  private final List<byte @Nullable []> digests = new ArrayList<>();

  private CommitPack(int entryCount, byte[] plain) {
    this.entryCount = entryCount;
    var in = new ByteSource(plain);
    for (int i = 0; i < entryCount; i++) {
      in.part();
    }
    while (!in.isAtEnd()) {
      blocks.add(unfold(in));
      digests.add(null);
    }
  }

  /**
   * Encodes one entry, or two consecutive ones, with their blocks.
   *
   * @param blocksOfFirst how many of the blocks belong to the first of two entries
   * @param cids of the blocks, in the same order
   * @param blocks parents before the blocks that refer to them; otherwise they take more space
   * @throws DefraException TOO_LARGE: readers of the log hold a whole pack in memory
   */
  public static byte[] encode(
      List<LogEntry> entries, int blocksOfFirst, List<Cid> cids, List<byte[]> blocks) {
    List<byte[]> heads = new ArrayList<>(entries.size());
    long sum = LENGTH_BYTES_MAX;
    for (LogEntry entry : entries) {
      byte[] head = LogCodec.encode(entry);
      heads.add(head);
      sum += head.length + LENGTH_BYTES_MAX;
    }
    for (byte[] block : blocks) {
      sum += block.length + 2 * LENGTH_BYTES_MAX;
    }
    if (sum > PLAIN_BYTES_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "commit is too large", "Bytes", sum, "MaxBytes", PLAIN_BYTES_MAX);
    }
    var plain = new ByteSink((int) sum);
    heads.forEach(plain::prefixed);
    Map<Long, Integer> places = new HashMap<>();
    for (int i = 0; i < blocks.size(); i++) {
      fold(blocks.get(i), cids, places, plain);
      places.put(start(cids.get(i).digest().unsafeArray(), 0), i);
    }
    var out = new ByteSink(1 + 2 * LENGTH_BYTES_MAX + Lz4Writer.lengthMax(plain.length()));
    out.octet(entries.size());
    if (entries.size() > 1) {
      out.varint(blocksOfFirst);
    }
    return out.varint(plain.length()).compressed(plain, LZ4.get()).toBytes();
  }

  private static void fold(byte[] block, List<Cid> cids, Map<Long, Integer> places, ByteSink out) {
    out.varint(block.length);
    int from = 0;
    int digest = places.isEmpty() ? -1 : nextDigest(block, 0);
    while (digest >= 0) {
      Integer place = places.get(start(block, digest));
      if (place != null && isAt(cids.get(place), block, digest)) {
        out.varint(digest - from).raw(block, from, digest - from).varint(place);
        from = digest + Cid.DIGEST_BYTES;
        digest = nextDigest(block, from);
      } else {
        digest = nextDigest(block, digest);
      }
    }
    if (from < block.length) {
      out.varint(block.length - from).raw(block, from, block.length - from);
    }
  }

  /**
   * Returns where the next digest begins whose CID prefix starts at {@code from} or later; -1:
   * none.
   */
  private static int nextDigest(byte[] block, int from) {
    int last = from + Integer.BYTES - 1; // where a prefix would end: most bytes occur in none
    while (last < block.length - Cid.DIGEST_BYTES) {
      switch (block[last]) {
        case 0x20 -> {
          if ((int) INT.get(block, last + 1 - Integer.BYTES) == CID_HEAD) {
            return last + 1;
          }
          last += Integer.BYTES;
        }
        case 0x12 -> last += 1;
        case 0x71 -> last += 2;
        case 0x01 -> last += 3;
        default -> last += Integer.BYTES;
      }
    }
    return -1;
  }

  private static boolean isAt(Cid cid, byte[] block, int from) {
    byte[] digest = cid.digest().unsafeArray();
    return Arrays.equals(digest, 0, digest.length, block, from, from + digest.length);
  }

  /** Returns the first bytes of a digest, which are enough to find it. */
  private static long start(byte[] bytes, int from) {
    return (long) LONG.get(bytes, from);
  }

  private byte[] unfold(ByteSource in) {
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
        if (place >= blocks.size() || length - at < Cid.DIGEST_BYTES) {
          throw ByteSource.corrupt(null);
        }
        System.arraycopy(digest(place), 0, block, at, Cid.DIGEST_BYTES);
        at += Cid.DIGEST_BYTES;
      }
    }
    return block;
  }

  private byte[] digest(int place) {
    byte[] known = digests.get(place);
    if (known != null) {
      return known;
    }
    byte[] digest = Cid.of(Cid.DAG_CBOR, blocks.get(place)).digest().unsafeArray();
    digests.set(place, digest);
    return digest;
  }

  /** Decodes a stored value. Throws CORRUPT. */
  public static CommitPack decode(byte[] stored) {
    var in = new ByteSource(stored);
    Head head = Head.read(in);
    try {
      return new CommitPack(
          head.entryCount,
          LZ4Factory.safeInstance()
              .safeDecompressor()
              .decompress(stored, in.at(), stored.length - in.at(), head.plainLength));
    } catch (LZ4Exception e) {
      throw ByteSource.corrupt(e);
    }
  }

  /**
   * Decodes only the entries, in order. Throws CORRUPT.
   *
   * @param seq of the last entry
   */
  public static List<LogEntry> entries(long seq, byte[] stored) {
    var in = new ByteSource(stored);
    return entries(seq, Head.read(in), stored, in.at());
  }

  /**
   * Decodes the entry that a block belongs to. Throws CORRUPT.
   *
   * @param seq of the last entry
   * @param place position of the block
   */
  static LogEntry entryOf(long seq, int place, byte[] stored) {
    var in = new ByteSource(stored);
    Head head = Head.read(in);
    List<LogEntry> entries = entries(seq, head, stored, in.at());
    return entries.get(place < head.blocksOfFirst ? 0 : entries.size() - 1);
  }

  private static List<LogEntry> entries(long seq, Head head, byte[] stored, int from) {
    int count = head.entryCount;
    var plain = new ByteSource(Lz4Reader.firstParts(count, stored, from, head.plainLength));
    LogEntry first = LogCodec.decode(seq - count + 1, plain.part());
    return count == 1 ? List.of(first) : List.of(first, LogCodec.decode(seq, plain.part()));
  }

  /** The header before the compressed bytes. */
  private record Head(int entryCount, int blocksOfFirst, int plainLength) {
    static Head read(ByteSource in) {
      int entryCount = in.octet();
      if (entryCount < 1 || entryCount > ENTRIES_MAX) {
        throw ByteSource.corrupt(null);
      }
      int blocksOfFirst = entryCount == 1 ? 0 : in.small();
      int plainLength = in.small();
      if (plainLength / LZ4_RATIO_MAX > in.left()) {
        throw ByteSource.corrupt(null);
      }
      return new Head(entryCount, blocksOfFirst, plainLength);
    }
  }

  /** Returns the number of entries: 1 or 2. */
  public int entryCount() {
    return entryCount;
  }

  public int size() {
    return blocks.size();
  }

  /** Returns the bytes of a block. Do not modify them. */
  public byte[] block(int place) {
    return blocks.get(place);
  }

  /** Calculates the CID of a block from its bytes. */
  public Cid cid(int place) {
    return new Cid(Cid.DAG_CBOR, Bytes.wrap(digest(place)));
  }

  /** Calculates the CIDs of all blocks. */
  public List<Cid> cids() {
    List<Cid> cids = new ArrayList<>();
    for (int i = 0; i < size(); i++) {
      cids.add(cid(i));
    }
    return cids;
  }

  /** Returns whether the block at {@code place} exists and matches {@code cid}. */
  public boolean holds(int place, Cid cid) {
    return place < blocks.size() && Arrays.equals(digest(place), cid.digest().unsafeArray());
  }
}
