package io.defradb.replication.protocol.docsync;

import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.reader.SentPage;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Tells a peer which commits this node has received from it, and requests the same from peers, with
 * the gRPC method {@value #METHOD}. Thread-safe and non-blocking.
 *
 * <p>A request is a CBOR array. With a position in the log, the response is the next {@link
 * SentPage}; an empty position is the beginning. Without one, it has only the position of the end.
 * A second position ends the pages there, if the log has it. A third one also selects the commits
 * that the caller has signed, and a fourth one selects only those that it inherits, see {@link
 * SentPage#read}.
 */
public record SentCommits(RpcClient client)
    implements ProtocolServer.OfRequests<PeerAccess, List<Bytes>> {
  public static final String METHOD = "GetSentCommits";

  private static final Duration LIMIT = Duration.ofSeconds(60);

  /**
   * Requests the page after a position, at most up to {@code end}. Fails like a call.
   *
   * @param newest the newest position that this node has in the log of any peer; may be empty
   */
  public CompletionStage<SentPage> between(PeerId peer, Bytes position, Bytes end, Bytes newest) {
    return call(peer, new CborWriter(64).arrayHeader(3).bytes(position).bytes(end).bytes(newest));
  }

  /** Requests a page like {@link #between}, with only the commits of this node's predecessors. */
  public CompletionStage<SentPage> inherited(PeerId peer, Bytes position, Bytes end) {
    var request = new CborWriter(64).arrayHeader(4).bytes(position).bytes(end);
    return call(peer, request.bytes(Bytes.EMPTY).bytes(Bytes.EMPTY));
  }

  /** Requests the empty page at the end of the peer's log. Fails with the errors of a call. */
  public CompletionStage<SentPage> end(PeerId peer) {
    return call(peer, new CborWriter(1).arrayHeader(0));
  }

  private CompletionStage<SentPage> call(PeerId peer, CborWriter request) {
    return client
        .call(peer, METHOD, Bytes.wrap(request.toBytes()), LIMIT)
        .thenApply(SentPage::decode);
  }

  @Override
  public Protocol<PeerAccess, List<Bytes>> protocol() {
    return new Protocol<>(
        Protocol.Transport.CALL,
        METHOD,
        Protocol.Limits.SHARED,
        SentCommits::positions,
        Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, List<Bytes> positions) {
    return caller.read(view -> SentPage.read(view, positions)).thenApply(SentPage::encode);
  }

  private static List<Bytes> positions(Bytes request) {
    var in = new CborReader(request.unsafeArray(), 0, request.length());
    return IntStream.range(0, Math.min(in.arrayHeader(), 4)).mapToObj(i -> in.bytes()).toList();
  }
}
