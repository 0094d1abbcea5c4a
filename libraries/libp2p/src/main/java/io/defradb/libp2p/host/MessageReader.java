package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Varint;
import java.util.Arrays;

/**
 * Base class for readers that split a libp2p stream into messages, each prefixed with its length as
 * a varint. A message above the size limit is rejected as soon as its length is read.
 */
public abstract class MessageReader implements StreamReader {
  private static final int FIRST_BYTES_MAX = 512;

  private final Stream stream;
  private final int messageBytesMax;
  private final byte[] lengthBytes = new byte[Varint.BYTES_MAX];
  private int lengthCount;

  /** Grows with the received data, so that announcing a large length allocates nothing. */
  private byte[] buffer = {};

  private int expected;
  private int received;

  /** Creates a reader for messages of at most {@code messageBytesMax} bytes, without the length. */
  protected MessageReader(Stream stream, int messageBytesMax) {
    this.stream = stream;
    this.messageBytesMax = messageBytesMax;
  }

  /** Handles one complete message, which may be empty. Any exception resets the stream. */
  protected abstract void message(Bytes message);

  /** Called after each piece of data and the messages that it has completed. */
  protected void dataHandled() {}

  /** Returns the message with its length prefix. */
  public static Bytes frame(Bytes message) {
    byte[] framed = new byte[Varint.length(message.length()) + message.length()];
    int at = Varint.put(message.length(), framed, 0);
    System.arraycopy(message.unsafeArray(), 0, framed, at, message.length());
    return Bytes.wrap(framed);
  }

  /** Returns whether a message was received in part. */
  protected final boolean isInsideMessage() {
    return lengthCount > 0 || received < expected;
  }

  @Override
  public final void data(Bytes bytes) {
    byte[] array = bytes.unsafeArray();
    int at = 0;
    while (at < array.length) {
      if (received == expected) {
        byte next = array[at++];
        lengthBytes[lengthCount++] = next;
        if (next >= 0 || lengthCount == Varint.BYTES_MAX) {
          begin(Varint.decode(lengthBytes, 0));
        }
      } else {
        int count = Math.min(array.length - at, expected - received);
        reserve(received + count);
        System.arraycopy(array, at, buffer, received, count);
        received += count;
        at += count;
        deliverWhole();
      }
    }
    dataHandled();
  }

  private void begin(long length) {
    lengthCount = 0;
    if (length > messageBytesMax) {
      throw new DefraException(
          ErrorCode.PEER_FAULT, "message too long", "Length", length, "Max", messageBytesMax);
    }
    expected = (int) length;
    buffer = new byte[Math.min(expected, FIRST_BYTES_MAX)];
    received = 0;
    deliverWhole();
  }

  private void reserve(int bytes) {
    if (bytes > buffer.length) {
      int longer = Math.min(expected, Math.max(2 * buffer.length, bytes));
      if (bytes < expected) {
        stream.setRetainedBytes(longer);
      }
      buffer = Arrays.copyOf(buffer, longer);
    }
  }

  private void deliverWhole() {
    if (received == expected) {
      if (expected > FIRST_BYTES_MAX) {
        stream.setRetainedBytes(0);
      }
      Bytes whole = Bytes.wrap(buffer); // has exactly the expected length when full
      buffer = new byte[0];
      expected = 0;
      received = 0;
      message(whole);
    }
  }
}
