package io.defradb.replication.protocol.subdag;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.subdag.PartServer.PartRequest;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Fetches blocks from one peer in parts. The first request for a block returns its length and its
 * beginning, which is all of most blocks. A second one returns the rest, for a few megabytes of
 * blocks at a time, so that small blocks do not wait for large ones. When the connection ends, the
 * downloads continue on the next one from the byte that they have reached, as long as connections
 * bring progress. Used on the host's event loop only.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the downloads
final class PeerDownloads {
  static final int FIRST_PART_BYTES = 32 << 10;
  static final int RUNNING_MAX = 64;

  /** Size of the large blocks that are fetched at a time; a larger one is fetched alone. */
  private static final int RUNNING_BYTES_MAX = 2 << 20;

  private static final int DOWNLOADS_MAX = 65_536;

  /** Bytes that a connection must bring to count as progress. */
  private static final int PROGRESS_BYTES = 4096;

  /** Connections in a row without progress; other streams may have used a relay's limit. */
  private static final int FRUITLESS_MAX = 3;

  private final Host host;
  private final PeerId peer;
  private final PartialBlocks partials;
  private final Reconnects reconnects;
  private final Runnable onIdle;
  private final Map<Cid, Download> downloads = new HashMap<>();
  private final Deque<Download> firstParts = new ArrayDeque<>();
  private final Deque<Download> rests = new ArrayDeque<>();
  private int running;
  private long runningBytes;
  private long gainedBytes;
  private int fruitless;

  /** The failure of the connection; no request starts until there is another one. */
  private @Nullable Throwable interruption;

  private boolean isReconnecting;

  /** The download of one block. A running request fills its buffers on the connection's loop. */
  private static final class Download {
    private final Cid cid;
    private final CompletableFuture<Bytes> result = new CompletableFuture<>();
    private int length;
    private ByteBuffer firstPart = ByteBuffer.allocate(0);

    /** The whole block's buffer from {@link PartialBlocks}, once its rest has been requested. */
    private @Nullable ByteBuffer block;

    Download(Cid cid) {
      this.cid = cid;
    }

    ByteBuffer received() {
      return block == null ? firstPart : block;
    }

    /** Returns the buffer for a response that reports the given length of the block. */
    ByteBuffer buffer(int reported) {
      if (length == 0) {
        length = reported;
        firstPart = ByteBuffer.allocate(Math.min(length, FIRST_PART_BYTES));
      } else if (length != reported) {
        throw SubDags.fault("the length of a block has changed");
      }
      return received();
    }

    boolean needsRest() {
      return length > 0 && (block != null || !firstPart.hasRemaining());
    }
  }

  /** Creates an object without downloads. {@code onIdle} runs when the last one has ended. */
  PeerDownloads(
      Host host, PeerId peer, PartialBlocks partials, Reconnects reconnects, Runnable onIdle) {
    this.host = host;
    this.peer = peer;
    this.partials = partials;
    this.reconnects = reconnects;
    this.onIdle = onIdle;
  }

  /** Returns a verified block. Concurrent calls for one block share a download. */
  CompletionStage<Bytes> fetch(Cid cid) {
    Download download = downloads.get(cid);
    if (download == null) {
      if (downloads.size() >= DOWNLOADS_MAX) {
        throw new DefraException(ErrorCode.BUSY, "too many blocks are being fetched");
      }
      download = new Download(cid);
      download.block = partials.take(peer, cid);
      download.length = download.received().capacity();
      downloads.put(cid, download);
      (download.needsRest() ? rests : firstParts).add(download);
      proceed();
    }
    return download.result;
  }

  private void proceed() {
    while (interruption == null
        && running < RUNNING_MAX
        && !rests.isEmpty()
        && hasMemoryFor(rests.element())) {
      requestRest(rests.remove());
    }
    // Beginnings that wait for their rest occupy memory, so their number is limited, too.
    while (interruption == null
        && running < RUNNING_MAX
        && rests.size() < RUNNING_MAX
        && !firstParts.isEmpty()) {
      request(firstParts.remove(), 0);
    }
    if (running == 0 && downloads.isEmpty() && !isReconnecting) {
      onIdle.run();
    } else if (running == 0 && interruption != null && !isReconnecting) {
      resume(interruption);
    }
  }

  private boolean hasMemoryFor(Download next) {
    return runningBytes == 0 || runningBytes + next.length <= RUNNING_BYTES_MAX;
  }

  private void requestRest(Download download) {
    if (download.block == null) {
      try {
        download.block = partials.allocate(download.length).put(download.firstPart.flip());
      } catch (DefraException noMemory) {
        fail(download, noMemory);
        return;
      }
    }
    request(download, download.length);
  }

  /**
   * Requests the bytes that the download's buffer lacks. {@code weight} counts as running bytes.
   */
  private void request(Download download, int weight) {
    int offset = download.received().position();
    int end = download.block == null ? FIRST_PART_BYTES : download.length;
    var request = new PartRequest(download.cid, offset, end - offset);
    running++;
    runningBytes += weight;
    host.open(peer, List.of(SubDags.PARTS_PROTOCOL))
        .thenCompose(stream -> PartReader.read(stream, request, download::buffer))
        .thenApply(read -> verified(download))
        .whenCompleteAsync(
            (block, failure) -> {
              running--;
              runningBytes -= weight;
              gainedBytes += download.received().position() - offset;
              ended(download, block, Causes.ofNullable(failure));
              proceed();
            },
            host.loop());
  }

  /** Returns the block if it is complete. Throws PEER_FAULT if it does not match its CID. */
  @SuppressWarnings("ByteBufferBackingArray") // the buffers come from ByteBuffer.allocate
  private static @Nullable Bytes verified(Download download) {
    ByteBuffer received = download.received();
    if (received.position() < download.length) {
      return null;
    }
    if (!Cid.of(download.cid.codec(), received.array()).equals(download.cid)) {
      throw SubDags.fault("the block does not match its CID");
    }
    return Bytes.wrap(received.array());
  }

  private void ended(Download download, @Nullable Bytes block, @Nullable Throwable failure) {
    if (block != null) {
      remove(download);
      download.result.complete(block);
    } else if (failure == null) {
      rests.add(download);
    } else if (isInterruption(failure)) {
      interruption = failure;
      (download.needsRest() ? rests : firstParts).addFirst(download);
    } else {
      fail(download, failure);
    }
  }

  private static boolean isInterruption(Throwable failure) {
    return failure instanceof DefraException known
        && (known.code() == ErrorCode.PEER_CLOSED
            || known.code() == ErrorCode.PEER_UNREACHABLE
            || known.code() == ErrorCode.PEER_TIMEOUT);
  }

  /** Continues after an interruption, or gives up and keeps the parts for a later attempt. */
  private void resume(Throwable failure) {
    fruitless = gainedBytes >= PROGRESS_BYTES ? 0 : fruitless + 1;
    gainedBytes = 0;
    boolean isWorthWaiting =
        reconnects.isExpected(peer)
            ? fruitless < FRUITLESS_MAX
            : fruitless == 0 && !rests.isEmpty();
    isReconnecting = true;
    (isWorthWaiting ? reconnects.await(peer) : CompletableFuture.completedFuture(false))
        .thenAcceptAsync(
            isConnected -> {
              isReconnecting = false;
              interruption = null;
              if (!isConnected) {
                giveUp(failure);
              }
              proceed();
            },
            host.loop());
  }

  private void giveUp(Throwable failure) {
    firstParts.clear();
    rests.clear();
    for (Download download : List.copyOf(downloads.values())) {
      if (download.block != null) {
        partials.keep(peer, download.cid, download.block);
        download.block = null;
      }
      fail(download, failure);
    }
  }

  private void fail(Download download, Throwable failure) {
    remove(download);
    download.result.completeExceptionally(failure);
  }

  private void remove(Download download) {
    downloads.remove(download.cid);
    if (download.block != null) {
      partials.release(download.block);
    }
  }
}
