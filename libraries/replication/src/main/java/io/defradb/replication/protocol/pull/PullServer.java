package io.defradb.replication.protocol.pull;

import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.changes.ChangeReader;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.concurrent.CompletionStage;

/** Serves the pull protocol. Thread-safe and non-blocking. */
public record PullServer(ChangeReader reader)
    implements ProtocolServer.OfRequests<PeerAccess, PullRequest> {
  public static final String PROTOCOL = "/defradb-jvm/pull/1.0.0";

  @Override
  public Protocol<PeerAccess, PullRequest> protocol() {
    var limits = new Protocol.Limits(PullRequest.BYTES_MAX, 64, 4);
    return Protocol.message(PROTOCOL, limits, PullRequest::decode, Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, PullRequest request) {
    return reader.read(caller, request);
  }
}
