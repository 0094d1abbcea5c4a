package io.defradb.replication.protocol.rpc;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Adds and removes the length prefix that frames a gRPC message in calls between peers. The format
 * in HTTP/2 DATA frames is {@code 00 | length u32be | bytes}. Not thread-safe.
 */
final class GrpcMessage {
  /** Maximum size of a request or response in bytes. */
  static final int BYTES_MAX = 4 << 20;

  private static final int PREFIX_BYTES = 5;

  private final ByteArrayOutputStream received = new ByteArrayOutputStream();

  static byte[] frame(Bytes message) {
    return ByteBuffer.allocate(PREFIX_BYTES + message.length())
        .put((byte) 0)
        .putInt(message.length())
        .put(message.unsafeArray())
        .array();
  }

  /** Appends received bytes. Throws PEER_FAULT if the message becomes too long. */
  void add(byte[] bytes) {
    if (received.size() + bytes.length > PREFIX_BYTES + BYTES_MAX) {
      throw new DefraException(ErrorCode.PEER_FAULT, "rpc message too long", "Max", BYTES_MAX);
    }
    received.writeBytes(bytes);
  }

  /** Returns the number of received bytes. */
  int length() {
    return received.size();
  }

  /**
   * Returns the message. Throws PEER_FAULT unless exactly one complete, uncompressed message was
   * received.
   */
  Bytes whole() {
    ByteBuffer bytes = ByteBuffer.wrap(received.toByteArray());
    boolean isWhole =
        bytes.remaining() >= PREFIX_BYTES
            && bytes.get() == 0
            && bytes.getInt() == bytes.remaining();
    if (!isWhole) {
      throw new DefraException(ErrorCode.PEER_FAULT, "malformed rpc message");
    }
    byte[] message = new byte[bytes.remaining()];
    bytes.get(message);
    return Bytes.wrap(message);
  }
}
