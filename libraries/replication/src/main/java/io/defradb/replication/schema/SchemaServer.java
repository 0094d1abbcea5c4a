package io.defradb.replication.schema;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.ddl.SchemaOffer;
import io.defradb.error.DefraException;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Sharing;
import io.defradb.replication.rpc.SingleMessages;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Serves the schema protocol. No request changes this node. Thread-safe and non-blocking.
 *
 * @param identities returns the identity that a peer proves
 */
public record SchemaServer(
    Database database,
    Sharing sharing,
    Function<PeerId, CompletionStage<Principal>> identities,
    Executor workers) {
  private static final int REQUESTS_MAX = 32;
  private static final int FAIR_REQUESTS = 2;

  /** Registers the protocol with a host. */
  public void serve(Host host) {
    var limiter = new FairShareLimiter<PeerId>(REQUESTS_MAX, FAIR_REQUESTS);
    host.handle(
        List.of(SchemaMessages.PROTOCOL),
        stream ->
            SingleMessages.serve(
                stream,
                limiter,
                SchemaMessages.REQUEST_BYTES_MAX,
                SchemaMessages.TIMEOUT,
                request ->
                    identities
                        .apply(stream.remotePeer())
                        .thenApplyAsync(
                            principal -> respond(stream.remotePeer(), principal, request),
                            workers)));
  }

  private Bytes respond(PeerId peer, Principal principal, Bytes request) {
    try (Transaction transaction = database.begin(true)) {
      requireRelationship(transaction.nodeAccess(), principal);
      return SchemaMessages.response(
          SchemaOffer.select(
              transaction.catalog().all(),
              SchemaMessages.readRequest(request),
              collection -> sharing.includes(peer, collection)));
    } catch (DefraException error) {
      if (!SchemaMessages.ERRORS.contains(error.code())) {
        throw error;
      }
      return SchemaMessages.error(error);
    }
  }

  /** Under node access control, requires a permission that every role has. */
  private static void requireRelationship(NodeAccess access, Principal principal) {
    try {
      access.require(principal, NodeAccess.Permission.FEED_CONSUME);
    } catch (DefraException denied) {
      throw denied.with(
          "Remedy",
          "the peer has node access control: make this node's identity a connector there, or pull"
              + " from the peer's URL");
    }
  }
}
