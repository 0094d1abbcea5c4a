package io.defradb.replication.protocol.compact;

import io.defradb.db.log.ByteSource;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** Compresses the bodies of packets with raw DEFLATE (RFC 1951). */
final class Compression {
  /** Shorter bodies consist mostly of a signature and digests. */
  private static final int BYTES_MIN = 512;

  private static final int LEVEL = 3;

  private Compression() {}

  /** Returns the compressed bytes, or {@code plain} itself if they would not be shorter. */
  static byte[] deflate(byte[] plain) {
    if (plain.length < BYTES_MIN) {
      return plain;
    }
    var deflater = new Deflater(LEVEL, true);
    try {
      deflater.setInput(plain);
      deflater.finish();
      byte[] out = new byte[plain.length - 1];
      int length = 0;
      while (!deflater.finished() && length < out.length) {
        length += deflater.deflate(out, length, out.length - length);
      }
      return deflater.finished() ? Arrays.copyOf(out, length) : plain;
    } finally {
      deflater.end();
    }
  }

  /** Returns the first {@code length} plain bytes. Throws CORRUPT if there are fewer. */
  static byte[] inflate(byte[] compressed, int length) {
    var inflater = new Inflater(true);
    try {
      inflater.setInput(compressed);
      byte[] plain = new byte[length];
      for (int at = 0; at < length; ) {
        int more = inflater.inflate(plain, at, length - at);
        if (more == 0) {
          throw ByteSource.corrupt(null);
        }
        at += more;
      }
      return plain;
    } catch (DataFormatException malformed) {
      throw ByteSource.corrupt(malformed);
    } finally {
      inflater.end();
    }
  }
}
