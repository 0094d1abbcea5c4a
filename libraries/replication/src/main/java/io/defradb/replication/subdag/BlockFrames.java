package io.defradb.replication.subdag;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Packs the blocks of a commit history into messages for streaming to a peer, and unpacks received
 * messages. Each block has a varint length prefix. The messages form the response to a sub-DAG
 * request.
 */
final class BlockFrames {
  /** Size at which a message is full. A larger block gets a message of its own. */
  static final int MESSAGE_BYTES = 64 << 10;

  static final int MESSAGE_BYTES_MAX = 5 << 20;
  static final int BLOCK_BYTES_MAX = 4 << 20;

  private ByteSink out = new ByteSink();
  private int bytes;

  void add(Bytes block) {
    out.prefixed(block);
    bytes += block.length();
  }

  /** Returns the size of the blocks added since the last message. */
  int bytes() {
    return bytes;
  }

  boolean isEmpty() {
    return bytes == 0;
  }

  /** Returns a message with the blocks added since the last call. */
  Bytes take() {
    Bytes message = Bytes.wrap(out.toBytes());
    out = new ByteSink();
    bytes = 0;
    return message;
  }

  /** Decodes a message. Throws PEER_FAULT if it is malformed. */
  static List<Bytes> decode(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      List<Bytes> blocks = new ArrayList<>();
      while (!in.isAtEnd()) {
        blocks.add(in.prefixed());
      }
      return blocks;
    } catch (RuntimeException malformed) {
      throw new DefraException(ErrorCode.PEER_FAULT, "malformed blocks");
    }
  }
}
