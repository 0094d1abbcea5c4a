package io.defradb.db.log;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a block with their CID.
 *
 * @param commit the block whose encoding they are; {@code null} = they were not decoded, or are a
 *     signature
 */
@SuppressWarnings("ArrayRecordComponent") // it is never compared
public record EncodedBlock(Cid cid, byte[] bytes, @Nullable Block commit) {
  /** Computes the CID of a block, without decoding it. */
  public static EncodedBlock of(Bytes block) {
    return new EncodedBlock(BlockCodec.cid(block.unsafeArray()), block.unsafeArray(), null);
  }
}
