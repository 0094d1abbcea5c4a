package io.defradb.replication.protocol.compact;

import io.defradb.db.log.BlockEncoder;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.SymbolWriter;
import io.defradb.multiformats.Bytes;
import java.util.List;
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
    List<EncodedBlock> blocks = BlockGraph.sort(roots, others, encoder);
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
