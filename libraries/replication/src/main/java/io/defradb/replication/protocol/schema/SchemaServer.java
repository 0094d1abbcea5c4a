package io.defradb.replication.protocol.schema;

import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.concurrent.CompletionStage;

/** Serves the schema protocol. No request changes this node. Thread-safe and non-blocking. */
public final class SchemaServer
    implements ProtocolServer.OfRequests<PeerAccess, SchemaMessages.Request> {
  @Override
  public Protocol<PeerAccess, SchemaMessages.Request> protocol() {
    var limits = new Protocol.Limits(SchemaMessages.REQUEST_BYTES_MAX, 32, 2);
    return Protocol.message(
        SchemaMessages.PROTOCOL, limits, SchemaMessages::readRequest, Check.TYPES);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess caller, SchemaMessages.Request request) {
    return caller
        .identity()
        .thenCompose(identity -> caller.readAs(identity, view -> respond(view, request)));
  }

  private static Bytes respond(PeerView view, SchemaMessages.Request request) {
    try {
      return SchemaMessages.response(view.types(request.collections()), request);
    } catch (DefraException error) {
      if (!SchemaMessages.ERRORS.contains(error.code())) {
        throw error;
      }
      return SchemaMessages.error(error);
    }
  }
}
