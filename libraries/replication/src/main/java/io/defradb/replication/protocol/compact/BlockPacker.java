package io.defradb.replication.protocol.compact;

import io.defradb.db.log.BlockEncoder;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.SymbolWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Packs groups of blocks into one {@link Packet}, in the form that the log has. The format is in
 * {@code docs/formats/batches.md}. Not thread-safe.
 */
public final class BlockPacker {
  private final ByteSink out = new ByteSink();
  private final SymbolWriter symbols = new SymbolWriter();
  private final BlockEncoder encoder = new BlockEncoder(out, symbols);
  private final CRC32 checksum = new CRC32();

  /** Creates an empty packet. */
  public BlockPacker() {}

  /** Adds a string that probably repeats. */
  public void text(String text) {
    symbols.write(out, text);
  }

  /** Adds a group with the roots, and with those of the other blocks that they lead to. */
  public void group(List<Bytes> roots, List<Bytes> others) {
    Map<Cid, EncodedBlock> blocks = new HashMap<>();
    others.forEach(block -> add(block, blocks));
    group(BlockGraph.sort(roots.stream().map(root -> add(root, blocks)).toList(), blocks, encoder));
  }

  /** Adds a group with those of the blocks that a root leads to. They must match their CIDs. */
  public void group(Cid root, Map<Cid, EncodedBlock> blocks) {
    group(BlockGraph.sort(List.of(root), blocks, encoder));
  }

  private static Cid add(Bytes block, Map<Cid, EncodedBlock> blocks) {
    EncodedBlock hashed = EncodedBlock.of(block);
    blocks.put(hashed.cid(), hashed);
    return hashed.cid();
  }

  private void group(List<EncodedBlock> blocks) {
    out.varint(blocks.size());
    encoder.beginGroup();
    for (EncodedBlock block : blocks) {
      encoder.add(block);
      checksum.update(block.cid().digest().unsafeArray());
    }
  }

  /** Compresses everything that was added. */
  public Packet finish() {
    byte[] plain = out.toBytes();
    byte[] body = Compression.deflate(plain);
    int plainLength = body.length < plain.length ? plain.length : 0;
    return new Packet(symbols.symbols(), plainLength, Bytes.wrap(body), checksum.getValue());
  }
}
