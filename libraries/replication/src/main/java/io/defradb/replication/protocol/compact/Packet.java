package io.defradb.replication.protocol.compact;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import java.util.List;

/**
 * Packed blocks.
 *
 * @param symbols the names, IDs and keys to which the body refers by index
 * @param plainLength length of the body after decompression, 0 = it is not compressed
 * @param checksum CRC-32 of the digests of all blocks, which proves that they were rebuilt exactly
 */
public record Packet(List<Bytes> symbols, int plainLength, Bytes body, long checksum) {
  /** Appends the packet to a message. Symbols that {@code sent} knows take one or two bytes. */
  public void write(ByteSink out, SymbolTable sent) {
    sent.write(out, symbols);
    out.varint(plainLength).prefixed(body).varint(checksum);
  }

  /** Reads a packet without unpacking it. Throws CORRUPT if it is malformed. */
  public static Packet read(ByteSource in, SymbolTable received) {
    return new Packet(received.read(in), in.small(), in.prefixed(), in.varint());
  }
}
