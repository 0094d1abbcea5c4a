package io.defradb.db.log;

import java.util.Arrays;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;

/** Compresses the values of the log as LZ4 blocks. */
final class Lz4 {
  /** The greatest compression ratio, which limits the memory for a damaged length. */
  private static final int RATIO_MAX = 255;

  private Lz4() {}

  /** Returns {@code head}, followed by the compressed content of {@code plain}. */
  static byte[] compress(byte[] head, ByteSink plain) {
    LZ4Compressor compressor = Lz4Library.FACTORY.fastCompressor();
    int lengthMax = compressor.maxCompressedLength(plain.length());
    byte[] out = Arrays.copyOf(head, head.length + lengthMax);
    int length = compressor.compress(plain.array(), 0, plain.length(), out, head.length, lengthMax);
    return Arrays.copyOf(out, head.length + length);
  }

  /** Decompresses the rest of {@code in}. Throws CORRUPT. */
  static byte[] decompress(ByteSource in, int length) {
    if (length / RATIO_MAX > in.left()) {
      throw ByteSource.corrupt(null);
    }
    byte[] plain = new byte[length];
    try {
      if (Lz4Library.FACTORY.safeDecompressor().decompress(in.array(), in.at(), in.left(), plain, 0)
          != length) {
        throw ByteSource.corrupt(null);
      }
      return plain;
    } catch (LZ4Exception | IndexOutOfBoundsException e) {
      throw ByteSource.corrupt(e);
    }
  }
}
