package io.defradb.replication.service.sync;

import io.defradb.db.Transaction;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.ddl.SchemaImport;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.LoggedCollection;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.slf4j.Logger;

/**
 * Adopts a peer's types with their version history, so that the collection IDs of both sides match.
 */
record PeerTypes(SyncContext context, Executor steps, PeerId peer) {
  private static final Logger LOG = Loggers.get("net");

  /** Adopts each synced type that the peer has, and returns the failures by collection name. */
  CompletionStage<Map<String, String>> adopt() {
    CompletionStage<Map<String, String>> last = CompletableFuture.completedFuture(new HashMap<>());
    for (String name : context.settings().collections()) {
      last = last.thenComposeAsync(failures -> adopt(name, failures), steps);
    }
    return last;
  }

  private CompletionStage<Map<String, String>> adopt(String name, Map<String, String> failures) {
    return context
        .services()
        .pullType(peer, name, this::mayMove)
        .handle((result, thrown) -> {
          Throwable cause = Causes.ofNullable(thrown);
          if (cause == null) {
            result.collections().forEach(this::log);
          } else if (!(cause instanceof DefraException failure)
              || !context.links().host().isConnected(peer)) {
            throw new CompletionException(cause);
          } else if (failure.code() != ErrorCode.COLLECTION_NOT_FOUND) {
            failures.put(name, failure.getMessage());
          }
          return failures;
        });
  }

  /**
   * Documents may move unasked if the application names them by key, and no peer has contributed to
   * them.
   */
  private boolean mayMove(CollectionVersion collection) {
    return context.settings().movesDocuments()
        || collection.identity().hasKey()
            && !context.database().read(transaction -> hasReceivedCommits(transaction, collection));
  }

  private static boolean hasReceivedCommits(Transaction transaction, CollectionVersion collection) {
    try (LogReader.Entries entries = transaction.log().after(0)) {
      return entries.stream()
          .filter(entry -> entry.origin() instanceof Origin.Remote)
          .anyMatch(
              entry -> LoggedCollection.id(transaction, entry).equals(collection.collectionId()));
    }
  }

  private void log(SchemaImport.Change change) {
    if (change.outcome() != SchemaImport.Outcome.UNCHANGED) {
      LOG.atInfo()
          .addKeyValue("Peer", peer)
          .addKeyValue("Collection", change.name())
          .addKeyValue("Outcome", change.outcome())
          .addKeyValue("MovedDocuments", change.movedDocuments())
          .log("Adopted the type of a peer");
    }
  }
}
