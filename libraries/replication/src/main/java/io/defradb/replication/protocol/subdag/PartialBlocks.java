package io.defradb.replication.protocol.subdag;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Cid;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the beginnings of large blocks whose rest is still to be fetched, within a memory limit.
 * The bytes of an interrupted download stay for a later attempt, until an hour has passed or their
 * memory is needed. They are stored per peer, because only a whole block can be verified. Used on
 * the host's event loop only.
 */
final class PartialBlocks {
  private static final Duration KEPT = Duration.ofHours(1);

  private final EventLoop loop;
  private final int bytesMax;

  /** The blocks that no download uses, oldest first. */
  private final SequencedMap<Key, Kept> kept = new LinkedHashMap<>();

  private long reservedBytes;

  private record Key(PeerId peer, Cid cid) {}

  private record Kept(ByteBuffer block, EventLoop.Timer expiry) {}

  PartialBlocks(EventLoop loop, int bytesMax) {
    this.loop = loop;
    this.bytesMax = bytesMax;
  }

  /**
   * Returns a buffer for a block; {@link #keep} or {@link #release} it later. Throws TOO_LARGE if
   * the block exceeds the limit, and BUSY if running downloads need the memory.
   */
  ByteBuffer allocate(int length) {
    if (length > bytesMax) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "a value is too large for the receiving node's memory; give that node a larger heap",
          "Bytes",
          length,
          "MaxBytes",
          bytesMax);
    }
    while (reservedBytes + length > bytesMax && !kept.isEmpty()) {
      drop(kept.firstEntry().getKey());
    }
    if (reservedBytes + length > bytesMax) {
      throw new DefraException(ErrorCode.BUSY, "too many large blocks are being fetched");
    }
    reservedBytes += length;
    return ByteBuffer.allocate(length);
  }

  void release(ByteBuffer block) {
    reservedBytes -= block.capacity();
  }

  /** Stores a buffer whose position is the number of bytes received. */
  void keep(PeerId peer, Cid cid, ByteBuffer block) {
    var key = new Key(peer, cid);
    kept.put(key, new Kept(block, loop.schedule(KEPT, () -> drop(key))));
  }

  boolean contains(PeerId peer, Cid cid) {
    return kept.containsKey(new Key(peer, cid));
  }

  /** Removes and returns a stored buffer, which then counts as allocated. */
  @Nullable ByteBuffer take(PeerId peer, Cid cid) {
    Kept found = kept.remove(new Key(peer, cid));
    if (found == null) {
      return null;
    }
    found.expiry.cancel();
    return found.block;
  }

  private void drop(Key key) {
    ByteBuffer block = take(key.peer, key.cid);
    if (block != null) {
      release(block);
    }
  }
}
