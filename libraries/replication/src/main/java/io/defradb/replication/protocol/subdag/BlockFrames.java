package io.defradb.replication.protocol.subdag;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.compact.BlockPacker;
import io.defradb.replication.protocol.compact.BlockUnpacker;
import io.defradb.replication.protocol.compact.Packet;
import io.defradb.replication.protocol.compact.SymbolTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Packs the blocks of a commit history into messages for streaming to a peer, and unpacks received
 * messages. Each block has a varint length prefix, or all form one {@link Packet}. The messages
 * form the response to a sub-DAG request.
 */
final class BlockFrames {
  /** Size at which a message is full. A larger block gets a message of its own. */
  static final int MESSAGE_BYTES = 64 << 10;

  static final int MESSAGE_BYTES_MAX = 5 << 20;
  static final int BLOCK_BYTES_MAX = 4 << 20;

  /** Size at which a packed message is full. It holds all blocks of many small documents. */
  private static final int PACKED_MESSAGE_BYTES = 256 << 10;

  private static final int PACKED_BYTES_MAX = 1 << 20;

  private final boolean isPacked;
  private final List<Bytes> blocks = new ArrayList<>();
  private int bytes;

  /** Creates the encoder and decoder for the protocol of a stream. */
  BlockFrames(String protocol) {
    this.isPacked = protocol.equals(SubDags.PACKED_PROTOCOL);
  }

  /** Returns the size of the blocks at which a message is full. */
  int fullBytes() {
    return isPacked ? PACKED_MESSAGE_BYTES : MESSAGE_BYTES;
  }

  void add(Bytes block) {
    blocks.add(block);
    bytes += block.length();
  }

  /** Returns the blocks added since the last message. */
  List<Bytes> blocks() {
    return List.copyOf(blocks);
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
    var out = new ByteSink();
    if (isPacked) {
      var packer = new BlockPacker();
      packer.group(blocks, List.of());
      packer.finish().write(out, new SymbolTable());
    } else {
      blocks.forEach(out::prefixed);
    }
    blocks.clear();
    bytes = 0;
    return Bytes.wrap(out.toBytes());
  }

  /** Returns the blocks of a message, each after one that links to it. Throws PEER_FAULT. */
  List<Bytes> decode(Bytes message) {
    try {
      var in = new ByteSource(message.unsafeArray());
      List<Bytes> received = new ArrayList<>();
      if (isPacked) {
        Packet packet = Packet.read(in, new SymbolTable());
        received.addAll(
            BlockUnpacker.unpack(packet, PACKED_BYTES_MAX, BlockUnpacker::group).blocks().values());
        Collections.reverse(received);
      } else {
        while (!in.isAtEnd()) {
          received.add(in.prefixed());
        }
      }
      return received;
    } catch (RuntimeException malformed) {
      throw new DefraException(ErrorCode.PEER_FAULT, "malformed blocks");
    }
  }
}
