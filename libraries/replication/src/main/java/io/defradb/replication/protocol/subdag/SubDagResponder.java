package io.defradb.replication.protocol.subdag;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.pacing.FlowPacer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Serves a peer's request for a sub-DAG (a part of a commit history): streams the blocks
 * breadth-first from the requested roots, no faster than the peer reads. If the peer sends and
 * reads nothing for a long time, the stream is reset so that others can use its slot.
 */
final class SubDagResponder extends MessageReader {
  private static final int CIDS_AT_A_TIME = 256;

  /** Size of a message on a connection whose data a relay limits. */
  private static final int LIMITED_MESSAGE_BYTES = 8 << 10;

  private static final Duration IDLE_MAX = SubDags.DESCRIPTOR.limits().timeout();

  /**
   * A traversal passes the requester's heads if these are concurrent. Early messages let the
   * requester end it as soon as it has the missing part.
   */
  private static final int FIRST_LEVELS = 16;

  private static final int LEVELS_MAX = 512;

  private final Stream stream;
  private final BlockSource source;
  private final Services services;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final int messageBytes;

  /** Larger blocks are left out; a peer that can fetch them in parts does so. */
  private final int blockBytesMax;

  private final BlockFrames frames;
  private @Nullable SubDagWalk walk;
  private EventLoop.@Nullable Timer timeout;
  private boolean isOver;
  private int levels;
  private int flushLevel = FIRST_LEVELS;

  /**
   * The services shared by all responses.
   *
   * @param loop calls the source
   * @param cidLimiter see {@link SubDagWalk}
   */
  record Services(
      EventLoop loop,
      FairShareLimiter<PeerId> cidLimiter,
      ServedRequests served,
      FlowPacer pacer) {}

  SubDagResponder(Stream stream, BlockSource source, Services services) {
    super(stream, SubDags.DESCRIPTOR.limits().requestBytesMax());
    this.stream = stream;
    this.source = source;
    this.services = services;
    this.frames = new BlockFrames(stream.protocol());
    Connection connection = stream.connection();
    this.messageBytes = connection.isLimited() ? LIMITED_MESSAGE_BYTES : frames.fullBytes();
    this.blockBytesMax =
        connection.protocols().contains(SubDags.PARTS_PROTOCOL)
                || stream.protocol().equals(SubDags.PACKED_PROTOCOL)
            ? PeerDownloads.FIRST_PART_BYTES
            : BlockFrames.BLOCK_BYTES_MAX;
  }

  /** Starts waiting for the request. Completes at the end of the response, on any event loop. */
  CompletionStage<Void> start() {
    stream.execute(() -> {
      restartTimeout();
      stream.read(this);
    });
    return ended;
  }

  /** Restarts the timeout after activity of the peer. Called on the connection's event loop. */
  private void restartTimeout() {
    if (timeout != null) {
      timeout.cancel();
    }
    timeout = isOver ? null : ProgressTimeout.start(stream.connection(), IDLE_MAX, this::giveUp);
  }

  @Override
  protected void message(Bytes message) {
    restartTimeout();
    if (walk != null) {
      throw SubDags.fault("second request on the same stream");
    }
    SubDagRequest request = SubDags.DESCRIPTOR.decode(message);
    request.roots().stream()
        .findFirst()
        .ifPresent(root -> services.served.add(stream.remotePeer(), root, 0));
    var begun = new SubDagWalk(request, stream.remotePeer(), services.cidLimiter);
    walk = begun;
    read(begun);
  }

  private void read(SubDagWalk walk) {
    List<Cid> cids = walk.next(CIDS_AT_A_TIME);
    if (cids.isEmpty()) {
      Bytes rest = frames.isEmpty() ? Bytes.EMPTY : nextMessage();
      stream.execute(() -> finish(rest));
      return;
    }
    services.loop.execute(() -> {
      try {
        source
            .read(stream.remotePeer(), cids, Math.min(messageBytes, BlockFrames.MESSAGE_BYTES))
            .whenComplete((blocks, failure) -> found(walk, cids, blocks));
      } catch (RuntimeException full) {
        giveUp();
      }
    });
  }

  /** Handles blocks from the source, on the thread that read them. */
  private void found(SubDagWalk walk, List<Cid> cids, @Nullable List<Optional<Bytes>> blocks) {
    if (blocks == null) {
      giveUp();
      return;
    }
    try {
      walk.putBack(cids.subList(Math.min(blocks.size(), cids.size()), cids.size()));
      for (int i = 0; i < Math.min(blocks.size(), cids.size()); i++) {
        if (blocks.get(i).filter(block -> block.length() <= blockBytesMax).isPresent()) {
          frames.add(blocks.get(i).get());
          walk.found(cids.get(i), blocks.get(i).get());
        }
      }
    } catch (DefraException corrupt) {
      giveUp();
      return;
    }
    levels++;
    if (frames.bytes() >= messageBytes || (levels >= flushLevel && !frames.isEmpty())) {
      flushLevel = levels + Math.min(levels, LEVELS_MAX);
      stream
          .write(nextMessage())
          .whenComplete((written, failure) -> {
            if (failure == null) {
              stream.execute(this::restartTimeout);
              read(walk);
            } else {
              giveUp();
            }
          });
    } else {
      read(walk);
    }
  }

  private Bytes nextMessage() {
    List<Bytes> blocks = frames.blocks();
    Bytes message = frame(frames.take());
    services.pacer.sent(stream.remotePeer(), blocks, message.length());
    return message;
  }

  /** Sends the remaining blocks and closes the stream. Called on the connection's event loop. */
  private void finish(Bytes rest) {
    if (!isOver) {
      if (!rest.isEmpty()) {
        stream.write(rest);
      }
      stream.closeWrite();
      release();
    }
  }

  private void giveUp() {
    stream.execute(() -> {
      stream.reset();
      release();
    });
  }

  private void release() {
    if (!isOver) {
      isOver = true;
      restartTimeout();
      SubDagWalk begun = walk;
      if (begun != null) {
        begun.end();
      }
      ended.complete(null);
    }
  }

  @Override
  public void end() {
    if (walk == null) {
      stream.closeWrite();
      release();
    }
  }

  @Override
  public void failed(DefraException failure) {
    release(); // a running write fails, too, and ends the traversal
  }
}
