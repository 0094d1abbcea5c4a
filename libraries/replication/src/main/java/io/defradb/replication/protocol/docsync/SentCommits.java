package io.defradb.replication.protocol.docsync;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.reader.SentPage;
import io.defradb.replication.gate.reader.SentRequest;
import io.defradb.replication.gate.reader.SentRequest.Selection;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.RpcClient;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Tells a peer which commits this node has received from it, and requests the same from peers, with
 * the gRPC method {@value #METHOD}. Thread-safe and non-blocking.
 */
public record SentCommits(RpcClient client)
    implements ProtocolServer.OfRequests<PeerAccess, SentRequest> {
  public static final String METHOD = "GetSentCommits";

  private static final Duration LIMIT = Duration.ofSeconds(60);

  /**
   * Requests the page after a position, at most up to {@code end}. Fails like a call.
   *
   * @param newest the newest position that this node has in the log of any peer; may be empty
   */
  public CompletionStage<SentPage> between(PeerId peer, Bytes position, Bytes end, Bytes newest) {
    return call(peer, new SentRequest(Selection.SENT_OR_SIGNED, position, end, newest));
  }

  /** Requests a page like {@link #between}, without the commits that other nodes have relayed. */
  public CompletionStage<SentPage> delivered(PeerId peer, Bytes position, Bytes end) {
    return call(peer, new SentRequest(Selection.SENT, position, end, Bytes.EMPTY));
  }

  /** Requests a page like {@link #between}, with only the commits of this node's predecessors. */
  public CompletionStage<SentPage> inherited(PeerId peer, Bytes position, Bytes end) {
    return call(peer, new SentRequest(Selection.INHERITED, position, end, Bytes.EMPTY));
  }

  /** Requests the empty page at the end of the peer's log. Fails with the errors of a call. */
  public CompletionStage<SentPage> end(PeerId peer) {
    return call(peer, SentRequest.END);
  }

  private CompletionStage<SentPage> call(PeerId peer, SentRequest request) {
    return client.call(peer, METHOD, request.encode(), LIMIT).thenApply(SentPage::decode);
  }

  @Override
  public Protocol<PeerAccess, SentRequest> protocol() {
    return new Protocol<>(
        Protocol.Transport.CALL, METHOD, Protocol.Limits.SHARED, SentRequest::decode, Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, SentRequest request) {
    return (request.selection() == SentRequest.Selection.NONE ? caller : caller.catchingUp())
        .read(view -> SentPage.read(view, request))
        .thenApply(SentPage::encode);
  }
}
