package io.defradb.replication.protocol.subdag;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.ProgressTimeout;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.Check;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Serves peers' requests for parts of blocks, each on a stream of its own and no faster than the
 * peer reads. The response is the block's length in four bytes, 0 if it is unavailable, and then
 * the requested bytes. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures reset the stream
final class PartServer implements ProtocolServer.OfStreams<BlockSource, PartServer.PartRequest> {
  private static final Duration IDLE_MAX = Duration.ofSeconds(30);
  private static final int WRITE_BYTES = 64 << 10;

  private static final Protocol<BlockSource, PartRequest> DESCRIPTOR =
      new Protocol<>(
          Protocol.Transport.STREAM,
          SubDags.PARTS_PROTOCOL,
          new Protocol.Limits(PartRequest.BYTES_MAX, IDLE_MAX, 1024, PeerDownloads.RUNNING_MAX),
          PartRequest::decode,
          Check.BLOCKS);

  private static final int FAIR_BYTES = 256 << 10;

  private final SubDagResponder.Services services;

  private final FairShareLimiter<PeerId> memory;

  /** Creates a server that holds at most {@code memoryBytes} of blocks, plus the peers' shares. */
  PartServer(SubDagResponder.Services services, int memoryBytes) {
    this.services = services;
    this.memory = new FairShareLimiter<>(memoryBytes, FAIR_BYTES);
  }

  @Override
  public Protocol<BlockSource, PartRequest> protocol() {
    return DESCRIPTOR;
  }

  @Override
  public CompletionStage<?> serve(BlockSource source, Stream stream) {
    return stream
        .readToEnd(DESCRIPTOR.limits().requestBytesMax(), DESCRIPTOR.limits().timeout())
        .thenApply(DESCRIPTOR::decode)
        .thenComposeAsync(
            request ->
                source
                    .read(stream.remotePeer(), List.of(request.cid()), 1)
                    .thenCompose(
                        blocks -> respond(stream, request, blocks.getFirst().orElse(Bytes.EMPTY))),
            services.loop())
        .thenRun(stream::closeWrite);
  }

  private CompletionStage<Void> respond(Stream stream, PartRequest request, Bytes block) {
    PeerId peer = stream.remotePeer();
    int from = Math.min(request.offset(), block.length());
    int length = Math.min(request.bytesMax(), block.length() - from);
    if (!memory.tryAcquire(peer, length)) {
      throw new DefraException(ErrorCode.BUSY, "too many blocks are being sent");
    }
    services.served().add(peer, request.cid(), from);
    services.pacer().sent(peer, List.of(block), length);
    stream.write(Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(block.length()).array()));
    var sent = new CompletableFuture<Void>();
    write(stream, block.slice(from, from + length), 0, sent);
    return sent.whenComplete((done, failure) -> memory.release(peer, length));
  }

  private static void write(Stream stream, Bytes part, int from, CompletableFuture<Void> sent) {
    if (from == part.length()) {
      sent.complete(null);
      return;
    }
    int to = Math.min(part.length(), from + WRITE_BYTES);
    EventLoop.Timer timeout = ProgressTimeout.start(stream.connection(), IDLE_MAX, stream::reset);
    stream
        .write(part.slice(from, to))
        .whenComplete((written, failure) -> {
          timeout.cancel();
          if (failure == null) {
            write(stream, part, to, sent);
          } else {
            sent.completeExceptionally(failure);
          }
        });
  }

  /**
   * A request to a peer for a range of one block's bytes.
   *
   * <pre>
   * CID, 36 bytes | offset varint | maximum length varint
   * </pre>
   */
  record PartRequest(Cid cid, int offset, int bytesMax) {
    static final int BYTES_MAX = 64;

    Bytes encode() {
      return Bytes.wrap(new ByteSink().cid(cid).varint(offset).varint(bytesMax).toBytes());
    }

    /** Decodes a request. Throws PEER_FAULT if it is malformed. */
    static PartRequest decode(Bytes message) {
      try {
        var in = new ByteSource(message.unsafeArray());
        return new PartRequest(in.cid(), in.small(), in.small());
      } catch (RuntimeException malformed) {
        throw SubDags.fault("malformed request for a part of a block");
      }
    }
  }
}
