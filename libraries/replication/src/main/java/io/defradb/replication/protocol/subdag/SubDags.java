package io.defradb.replication.protocol.subdag;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.PeerMemory;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The client and server of the libp2p protocols that transfer a sub-DAG, the whole missing part of
 * a commit history, in one round trip, and its large blocks in parts. Thread-safe and non-blocking.
 * Peers that do not announce a protocol receive no requests.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures complete the waiting stage
public final class SubDags {
  public static final String PROTOCOL = "/defradb-jvm/sub-dag/1.0.0";

  /** The version of {@link #PROTOCOL} whose blocks are packed. It requires blocks in parts. */
  public static final String PACKED_PROTOCOL = "/defradb-jvm/sub-dag/2.0.0";

  /** The protocol that transfers single blocks in parts, so that a download can be resumed. */
  public static final String PARTS_PROTOCOL = "/defradb-jvm/block-parts/1.0.0";

  /** Memory for the blocks that are received in parts, and again for those that are sent. */
  private static final int PARTS_BYTES =
      (int) Math.min(Runtime.getRuntime().maxMemory() / 8, 1 << 30);

  /** A peer whose request is rejected fetches the blocks individually. */
  static final Protocol<BlockSource, SubDagRequest> DESCRIPTOR =
      new Protocol<>(
          Protocol.Transport.STREAM,
          List.of(PACKED_PROTOCOL, PROTOCOL),
          new Protocol.Limits(SubDagRequest.BYTES_MAX, 32, 4),
          SubDagRequest::decode,
          Check.BLOCKS);

  /** Maximum number of CIDs stored by all responses, and the guaranteed number per peer. */
  private static final int CIDS_MAX = PeerMemory.ofProcess().trackedBlocks();

  private static final int FAIR_CIDS = 1_000;

  private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(10);

  private final Host host;

  private final SubDagResponder.Services serving;

  /** The connected peers whose protocols are known, and whether they support this one. */
  private final Map<PeerId, Boolean> support = new ConcurrentHashMap<>();

  private final Map<PeerId, CompletableFuture<Void>> identifications = new ConcurrentHashMap<>();

  private final Reconnects reconnects;

  /** Used on the host's event loop only. */
  private final PartialBlocks partials;

  private final Map<PeerId, PeerDownloads> downloads = new HashMap<>();

  /** Receives blocks as they arrive. */
  @FunctionalInterface
  public interface Sink {
    /**
     * Processes some blocks, each sent after one that links to it. The implementation must verify
     * their hashes. Called on an event loop, and again only after the stage has completed with
     * whether any of the blocks was missing. A failed stage ends the response.
     */
    CompletionStage<Boolean> take(List<Bytes> blocks);
  }

  /**
   * Creates the client before the host listens. The servers report their bytes to {@code pacer}.
   */
  public SubDags(Host host, FlowPacer pacer) {
    this.serving =
        new SubDagResponder.Services(
            host.loop(), new FairShareLimiter<>(CIDS_MAX, FAIR_CIDS), new ServedRequests(), pacer);
    this.host = host;
    this.reconnects = new Reconnects(host);
    this.partials = new PartialBlocks(host.loop(), PARTS_BYTES);
    host.listen(reconnects);
    host.listen(new SupportTracker());
  }

  /** Returns new servers of sub-DAGs and of parts of blocks. */
  public List<ProtocolServer.OfStreams<BlockSource, ?>> servers() {
    return List.of(new PartServer(serving, PARTS_BYTES), new Server());
  }

  /** Returns whether the peer is connected and supports this project's protocol extensions. */
  public boolean isSupportedBy(PeerId peer) {
    return support.getOrDefault(peer, false);
  }

  /** Returns whether a connected peer does not support them. */
  public boolean hasPeersWithoutSupport() {
    return support.containsValue(false);
  }

  /**
   * Connects to a peer. Completes when its protocols are known, when it is unreachable, or when it
   * has not reported any for some seconds. Never fails.
   */
  public CompletionStage<Void> awaitIdentified(PeerId peer) {
    if (support.containsKey(peer)) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> identification =
        identifications.computeIfAbsent(peer, _ -> new CompletableFuture<>());
    if (support.containsKey(peer)) { // reported meanwhile
      end(peer);
    } else {
      host.connect(new PeerAddresses(peer, List.of()))
          .whenComplete((connection, failure) -> {
            if (connection == null) {
              end(peer);
            } else {
              host.loop().schedule(IDENTIFY_TIMEOUT, () -> end(peer));
            }
          });
    }
    return identification;
  }

  private void end(PeerId peer) {
    CompletableFuture<Void> identification = identifications.remove(peer);
    if (identification != null) {
      identification.complete(null);
    }
  }

  /**
   * Requests blocks from a peer. Completes when it has sent all that it has of them. Fails with
   * PEER_TIMEOUT if no missing block arrives for some seconds, with PEER_FAULT, or with the errors
   * of streams. Blocks received before a failure are still passed to {@code sink}.
   */
  public CompletionStage<Void> fetch(PeerId peer, SubDagRequest request, Sink sink) {
    return host.open(peer, List.of(PACKED_PROTOCOL, PROTOCOL))
        .thenCompose(stream -> new SubDagFetch(stream, sink).start(request));
  }

  /** Completes with whether a peer has connected again within some seconds. Never fails. */
  public CompletionStage<Boolean> awaitReconnected(PeerId peer) {
    return reconnects.await(peer);
  }

  /** Returns whether a peer served blocks in parts when it was last connected. */
  public boolean servesParts(PeerId peer) {
    return host.peers().protocols(peer).contains(PARTS_PROTOCOL);
  }

  /**
   * Fetches one block from a peer that {@link #servesParts}, over several connections if necessary.
   * Returns it verified. Fails with BLOCK_NOT_FOUND, PEER_FAULT, BUSY, TOO_LARGE if it does not fit
   * into this node's memory, or with the errors of streams.
   */
  public CompletionStage<Bytes> fetchBlock(PeerId peer, Cid cid) {
    return CompletableFuture.supplyAsync(() -> download(peer, cid), host.loop())
        .thenCompose(block -> block);
  }

  private CompletionStage<Bytes> download(PeerId peer, Cid cid) {
    boolean isAway = host.connections(peer).isEmpty() && !reconnects.isExpected(peer);
    if (isAway && !downloads.containsKey(peer) && !partials.contains(peer, cid)) {
      // A dial could take long, and other peers may have the block.
      throw new DefraException(ErrorCode.PEER_UNREACHABLE, "the peer is not connected");
    }
    return downloads
        .computeIfAbsent(
            peer,
            _ -> new PeerDownloads(host, peer, partials, reconnects, () -> downloads.remove(peer)))
        .fetch(cid);
  }

  /** Returns a number that grows while a peer's downloads from this node advance. */
  public long countNewRequests(PeerId peer) {
    return serving.served().count(peer);
  }

  /** Serves each request for a sub-DAG by a {@link SubDagResponder}. */
  private final class Server implements ProtocolServer.OfStreams<BlockSource, SubDagRequest> {
    @Override
    public Protocol<BlockSource, SubDagRequest> protocol() {
      return DESCRIPTOR;
    }

    @Override
    public CompletionStage<?> serve(BlockSource source, Stream stream) {
      return new SubDagResponder(stream, source, serving).start();
    }
  }

  /** Tracks which peers support the protocol. */
  private final class SupportTracker implements ConnectionListener {
    @Override
    public void identified(Connection connection, Set<String> protocols) {
      support.put(connection.remotePeer(), protocols.contains(PROTOCOL));
      end(connection.remotePeer());
    }

    @Override
    public void disconnected(Connection connection) {
      PeerId peer = connection.remotePeer();
      if (!host.isConnected(peer)) {
        support.remove(peer);
      }
    }
  }

  static DefraException fault(String text) {
    return new DefraException(ErrorCode.PEER_FAULT, text);
  }
}
