package io.defradb.db.ingest;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.ingest.ClientReceipts.Receipt;
import io.defradb.db.ingest.ClientResult.Rejected;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Applies the batches of clients that write offline, such as browsers, each batch exactly once. The
 * results are stored in the same transaction as the changes, and a repeated batch gets them again.
 * A client belongs to its principal, so it needs only the rights to its documents. Thread-safe.
 */
public final class ClientIngest {
  private final Database database;
  private final InstantSource clock;

  public ClientIngest(Database database, InstantSource clock) {
    this.database = database;
    this.clock = clock;
  }

  /**
   * Applies the writes that can be applied, and returns a result for each write.
   *
   * @throws DefraException FEED_GONE: the client is not registered, or was forgotten
   * @throws DefraException POSITION_MISMATCH: the client has sent another batch with this number,
   *     or a later one
   */
  public List<ClientResult> apply(ClientBatch batch, Principal principal) {
    return database.retrying(
        ConflictRetry.OWN.retriesMax(),
        () -> {
          Map<Integer, Rejected> rejected = new HashMap<>();
          List<ClientResult> results = null;
          while (results == null) {
            results = attempt(batch, principal, rejected);
          }
          database.sync(); // the client forgets the writes that have a result
          return results;
        });
  }

  /**
   * Applies the writes that have not been rejected. A failed write may have changed a part of the
   * transaction, so the attempt then adds it to {@code rejected} and returns {@code null}.
   */
  private @Nullable List<ClientResult> attempt(
      ClientBatch batch, Principal principal, Map<Integer, Rejected> rejected) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      var receipts = new ClientReceipts(transaction.local(), principal, batch.client());
      Receipt last = receipts.find();
      if (last == null) {
        requireRegistration(batch);
        receipts.evictIfFull();
      } else if (batch.number() <= last.number()) {
        return repeatedResults(batch, last);
      }
      var applier = new ClientWriteApplier(transaction, principal);
      List<ClientResult> results = new ArrayList<>();
      for (int i = 0; i < batch.writes().size(); i++) {
        try {
          Rejected known = rejected.get(i);
          results.add(known != null ? known : applier.apply(batch.writes().get(i)));
        } catch (DefraException e) {
          principal.noteFailure(e);
          rejected.put(i, rejection(e));
          return null;
        }
      }
      receipts.put(batch, results, clock.instant());
      transaction.commit();
      return results;
    }
  }

  private static void requireRegistration(ClientBatch batch) {
    if (batch.number() != 0) {
      throw new DefraException(
          ErrorCode.FEED_GONE,
          "the node does not know this client of the caller: register a new one with batch 0");
    }
  }

  private static List<ClientResult> repeatedResults(ClientBatch batch, Receipt last) {
    if (batch.number() != last.number() || !batch.digest().equals(last.digest())) {
      throw new DefraException(
          ErrorCode.POSITION_MISMATCH,
          "the client has sent another batch with this number, or a later one",
          "Stored",
          last.number(),
          "Given",
          batch.number());
    }
    return last.results();
  }

  /** Returns the result of a write that has failed; throws if the write is not the cause. */
  private static Rejected rejection(DefraException failure) {
    return switch (failure.code().category()) {
      case NOT_FOUND, INVALID, REFUSED, GONE, FORBIDDEN, TOO_LARGE ->
          new Rejected(failure.code().name(), failure.getMessage());
      case RETRY, INTERNAL -> throw failure;
    };
  }
}
