package io.defradb.replication.protocol.compact;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.log.BlockDecoder;
import io.defradb.db.log.ByteSource;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.SymbolReader;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.zip.CRC32;

/** Rebuilds the blocks that a {@link BlockPacker} has packed, byte for byte. Not thread-safe. */
public final class BlockUnpacker {
  private final ByteSource in;
  private final SymbolReader symbols;
  private final BlockDecoder decoder;
  private final CRC32 checksum = new CRC32();

  private BlockUnpacker(Packet packet, int bytesMax) {
    int length = packet.plainLength();
    if (length > bytesMax) {
      throw tooLarge();
    }
    byte[] body = packet.body().unsafeArray();
    in = new ByteSource(length == 0 ? body : Compression.inflate(body, length));
    symbols = new SymbolReader(packet.symbols());
    decoder = new BlockDecoder(in, symbols, bytesMax);
  }

  private static DefraException tooLarge() {
    return new DefraException(ErrorCode.PEER_FAULT, "packed blocks are too large");
  }

  /**
   * Reads a whole packet with {@code reader}, and returns its result if the blocks are those that
   * were packed.
   *
   * @param bytesMax limits the decompressed body, and again the rebuilt blocks
   * @throws DefraException PEER_FAULT
   */
  public static <T> T unpack(Packet packet, int bytesMax, Function<BlockUnpacker, T> reader) {
    try {
      var unpacker = new BlockUnpacker(packet, bytesMax);
      T result = reader.apply(unpacker);
      if (!unpacker.isAtEnd() || unpacker.checksum.getValue() != packet.checksum()) {
        throw new DefraException(ErrorCode.PEER_FAULT, "packed blocks do not match their checksum");
      }
      return result;
    } catch (RuntimeException malformed) {
      if (malformed instanceof DefraException known && known.code() == ErrorCode.TOO_LARGE) {
        throw tooLarge();
      }
      throw malformed instanceof DefraException known && known.code() == ErrorCode.PEER_FAULT
          ? known
          : new DefraException(ErrorCode.PEER_FAULT, "malformed packed blocks");
    }
  }

  public boolean isAtEnd() {
    return in.isAtEnd();
  }

  /** Reads what {@link BlockPacker#text} has written. */
  public String text() {
    return symbols.text(in);
  }

  /** Reads what {@link BlockPacker#group} has written. */
  public BlockGroup group() {
    decoder.beginGroup();
    Map<Cid, Bytes> blocks = new LinkedHashMap<>();
    Map<Cid, Block> decoded = new HashMap<>();
    for (int i = in.count(); i > 0; i--) {
      EncodedBlock block = decoder.next();
      checksum.update(block.cid().digest().unsafeArray());
      blocks.put(block.cid(), Bytes.wrap(block.bytes()));
      if (block.commit() != null && BlockCodec.survivesEncoding(block.commit())) {
        decoded.put(block.cid(), block.commit());
      }
    }
    return new BlockGroup(blocks, decoded, decoder.roots());
  }

  /**
   * The rebuilt blocks of one group.
   *
   * @param blocks by their computed CIDs; each follows the blocks that it links to
   * @param decoded the blocks that need not be decoded from their bytes
   * @param roots the blocks that are below no other block of the group
   */
  public record BlockGroup(Map<Cid, Bytes> blocks, Map<Cid, Block> decoded, List<Cid> roots) {}
}
