package io.defradb.replication.protocol.schema;

import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.ddl.SchemaImport;
import io.defradb.ddl.SchemaOffer;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.protocol.rpc.SingleMessages;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Imports the types of a peer with their version history. Thread-safe and non-blocking. */
public record SchemaPuller(Host host, Database database, Executor workers) {
  public static final String PROTOCOL = SchemaMessages.PROTOCOL;

  /**
   * Pulls types over an existing connection. Fails with UNSUPPORTED for a Go node, with FORBIDDEN,
   * and with the errors of streams and of {@link SchemaImport#apply}.
   */
  public CompletableFuture<SchemaImport.Result> pull(PeerId peer, SchemaImport.Request request) {
    return request(peer, request.collections())
        .thenApplyAsync(offer -> new SchemaImport(database).apply(offer, request), workers);
  }

  /** Requests types without importing them; no names = all. Fails like {@link #pull}. */
  public CompletableFuture<SchemaOffer> request(PeerId peer, List<String> names) {
    return CompletableFuture.supplyAsync(
            () -> SchemaMessages.request(names, database.read(SchemaPuller::known)), workers)
        .thenCompose(message ->
            host.open(peer, List.of(SchemaMessages.PROTOCOL))
                .thenCompose(stream ->
                    SingleMessages.request(
                        stream,
                        message,
                        SchemaMessages.RESPONSE_BYTES_MAX,
                        SchemaMessages.TIMEOUT)))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explained(failure, peer)))
        .thenApplyAsync(SchemaMessages::readResponse, workers)
        .toCompletableFuture();
  }

  /**
   * Returns the active versions with a complete history. An import needs all versions to keep a
   * lens.
   */
  private static List<String> known(Transaction transaction) {
    Catalog catalog = transaction.catalog();
    return catalog.active().stream()
        .filter(type ->
            catalog.versionsOf(type.collectionId()).stream()
                .allMatch(it ->
                    it.transformJson() == null
                        && !it.isLeftOver()
                        && it.previousVersionId()
                            .map(id -> catalog.byVersionId(id).isPresent())
                            .orElse(true)))
        .map(CollectionVersion::versionId)
        .toList();
  }

  private static Throwable explained(Throwable failure, PeerId peer) {
    return Causes.hasCode(failure, ErrorCode.PROTOCOL_NOT_SPOKEN)
        ? new DefraException(
            ErrorCode.UNSUPPORTED,
            "the peer does not serve its types to peers: pull from the URL of its HTTP API",
            "PeerID",
            peer)
        : failure;
  }
}
