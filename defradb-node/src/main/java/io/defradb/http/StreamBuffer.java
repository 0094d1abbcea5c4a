package io.defradb.http;

import io.defradb.document.JsonWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A growable byte buffer into which the producer of a streamed HTTP response, a {@link
 * StreamSource}, writes its next chunk. For one thread.
 */
public final class StreamBuffer {
  /** The size from which a pull should end. */
  public static final int FULL_BYTES = 64 * 1024;

  /** The largest buffer that a waiting stream keeps. */
  private static final int KEPT_BYTES_MAX = 4 * FULL_BYTES;

  private static final int FIRST_BYTES = 1024;

  private byte[] bytes = new byte[FIRST_BYTES];
  private int length;

  public StreamBuffer write(byte[] source, int offset, int count) {
    ensure(count);
    System.arraycopy(source, offset, bytes, length, count);
    length += count;
    return this;
  }

  public StreamBuffer write(String text) {
    byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
    return write(encoded, 0, encoded.length);
  }

  /** Appends the content of {@code json} and empties it. */
  public StreamBuffer write(JsonWriter json) {
    ensure(json.length());
    for (ByteBuffer part : json.unsafeParts()) {
      write(part.array(), part.arrayOffset() + part.position(), part.remaining());
    }
    json.reset();
    return this;
  }

  public boolean isFull() {
    return length >= FULL_BYTES;
  }

  public int length() {
    return length;
  }

  /** Returns the allocated bytes, written or not. */
  int capacity() {
    return bytes.length;
  }

  /** Returns what was written and empties the buffer. */
  public ByteBuffer take() {
    ByteBuffer taken;
    if (bytes.length > KEPT_BYTES_MAX) {
      taken = ByteBuffer.wrap(bytes, 0, length);
      bytes = new byte[FIRST_BYTES];
    } else {
      taken = ByteBuffer.wrap(Arrays.copyOf(bytes, length));
    }
    length = 0;
    return taken;
  }

  private void ensure(int count) {
    if (bytes.length - length < count) {
      bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(length, count)));
    }
  }
}
