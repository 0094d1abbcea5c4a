package io.defradb.db.merge;

import io.defradb.cache.GenerationalCache;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;

/**
 * Decodes commit blocks received from peers, and caches the most recently decoded ones. Fetching,
 * checking and applying a commit all read it, often within milliseconds. Thread-safe.
 */
public final class CommitDecoder {
  private static final long BYTES_MAX = 1 << 20;

  /** A decoded block takes about this many times the memory of its bytes. */
  private static final int DECODED_SIZE = 4;

  private final GenerationalCache<Cid, Decoded> latest =
      new GenerationalCache<>(BYTES_MAX, (cid, decoded) -> decoded.size());

  public CommitDecoder() {}

  private record Decoded(Block block, int size) {}

  /**
   * Returns the decoded block.
   *
   * @param raw bytes that match {@code cid}
   * @throws io.defradb.error.DefraException INVALID_CBOR if it is not the canonical encoding of a
   *     commit
   */
  public Block decode(Cid cid, Bytes raw) {
    Decoded known = latest.get(cid);
    if (known == null) {
      known = new Decoded(BlockCodec.decode(raw.unsafeArray()), DECODED_SIZE * raw.length());
      latest.put(cid, known);
    }
    return known.block();
  }
}
