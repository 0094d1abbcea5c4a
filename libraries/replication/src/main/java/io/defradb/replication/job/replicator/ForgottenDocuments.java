package io.defradb.replication.job.replicator;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Withholds and reports existing documents that a peer has received earlier, and may have evicted
 * without a marker since. The peer would take them for new documents, and pass them to Kafka again.
 * A document that the peer may never have received is pushed, and reported too. Not thread-safe.
 */
final class ForgottenDocuments {

  private static final String WITHHELD =
      " has received these documents earlier, and no longer recognizes documents of their age. They were not pushed again, because they would count as new. If the peer needs them, fetch them there with p2p document sync";

  private static final String REPEATED =
      " may have received these documents earlier, and no longer recognizes documents of their age. They were pushed, so its change feed and Kafka can have their commits twice";

  private final Database database;
  private final PeerId peer;
  private final PushTarget target;

  /** The collections whose existing documents are being pushed; empty if nothing is forgotten. */
  private final Map<String, Optional<Limits>> known = new HashMap<>();

  private record Limits(EarlierPush earlier, Instant unmarkedUntil) {}

  ForgottenDocuments(Database database, PeerId peer, PushTarget target) {
    this.database = database;
    this.peer = peer;
    this.target = target;
  }

  /** Asks the peer about the collections that it receives again. Fails if it is unreachable. */
  CompletionStage<?> prepare(ReplicatorState state, Executor workers) {
    known.keySet().retainAll(state.backfill().keySet());
    CompletionStage<?> all = CompletableFuture.completedFuture(true);
    for (Map.Entry<String, String> backfill : state.backfill().entrySet()) {
      String id = backfill.getKey();
      if (known.containsKey(id) && !backfill.getValue().isEmpty()) {
        continue;
      }
      Optional<EarlierPush> earlier = database.read(it -> EarlierPush.read(it.local(), peer, id));
      if (earlier.isEmpty()) {
        known.put(id, Optional.empty());
      } else if (known.getOrDefault(id, Optional.empty()).isEmpty()) {
        all =
            all.thenCompose(done -> target.unmarkedUntil(peer, id))
                .thenAcceptAsync(
                    until -> known.put(id, until.map(time -> new Limits(earlier.get(), time))),
                    workers);
      }
    }
    return all;
  }

  /** Returns whether an existing document is to be pushed. */
  boolean admits(Transaction transaction, CollectionVersion collection, DocId docId) {
    Limits limits = known.getOrDefault(collection.collectionId(), Optional.empty()).orElse(null);
    LogEntry last =
        limits == null
            ? null
            : transaction
                .commits()
                .tip(collection, docId)
                .flatMap(tip -> transaction.log().entry(tip.seq()))
                .orElse(null);
    if (limits == null
        || last == null
        || last.seq() > limits.earlier.pushedSeq()
        || last.time().isAfter(limits.unmarkedUntil)) {
      return true;
    }
    boolean isWithheld = last.seq() <= limits.earlier.confirmedSeq();
    target.warn(
        isWithheld ? Notice.NOT_PUSHED_AGAIN : Notice.PUSHED_AGAIN,
        collection.name(),
        docId,
        "The peer " + peer + (isWithheld ? WITHHELD : REPEATED));
    return !isWithheld;
  }
}
