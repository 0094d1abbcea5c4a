package io.defradb.replication.protocol.rights;

import io.defradb.acp.DocumentRights;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.Causes;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.Offer;
import io.defradb.replication.gate.RightsEntry;
import io.defradb.replication.protocol.push.HeadFetcher;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Examines the {@link Deferred} entries in turn. It applies rights once their peer may change the
 * document, requests the rights of closed documents, and fetches a rejected commit again once the
 * rights have changed. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // an entry that is not removed is examined again
final class DeferredRetries {
  private static final int ROUND_ENTRIES = 256;

  private final RightsContext context;
  private final RightsReceiver receiver;
  private final Lookups lookups;
  private final Set<Object> fetching = ConcurrentHashMap.newKeySet();
  private @Nullable String last;

  DeferredRetries(RightsContext context, RightsReceiver receiver, Lookups lookups) {
    this.context = context;
    this.lookups = lookups;
    this.receiver = receiver;
  }

  /** Hashes the rights that decide whether a commit of this peer is accepted. */
  static Bytes hashRights(
      RightsContext context,
      Transaction transaction,
      PeerId peer,
      CollectionVersion collection,
      DocId docId) {
    var out = new ByteSink();
    out.octet(context.rights(transaction, peer, collection).mayChange(docId) ? 1 : 0);
    context
        .known()
        .find(transaction, collection, docId)
        .ifPresent(rights -> RightsEntry.write(out, rights));
    return Offer.hash(out);
  }

  /** Examines the next entries. Reads and writes the store. */
  synchronized void runRound(HeadFetcher fetcher) {
    try (Transaction transaction = context.database().begin(true)) {
      var entries =
          List.copyOf(Deferred.ALL.page(transaction.local(), last, ROUND_ENTRIES + 1).entrySet());
      last = entries.size() > ROUND_ENTRIES ? entries.get(ROUND_ENTRIES - 1).getKey() : null;
      entries.stream()
          .limit(ROUND_ENTRIES)
          .forEach(it -> examine(transaction, new Stored(it.getKey(), it.getValue()), fetcher));
    }
  }

  private record Stored(String key, Map.Entry<Long, Deferred> value) {}

  private void examine(Transaction transaction, Stored stored, HeadFetcher fetcher) {
    Deferred deferred = stored.value.getValue();
    PeerId peer = deferred.peer();
    Cid commit = deferred.commit();
    CollectionVersion collection =
        transaction.catalog().activeById(deferred.collectionId()).orElse(null);
    if (collection == null
        || collection.policy() == null
        || Deferred.isExpired(stored.value.getKey(), context.clock().instant())
        || (commit != null && transaction.merger().isApplied(commit))) {
      remove(stored);
    } else if (commit == null && deferred.rights().rights().isClosed()) {
      DocId docId = deferred.docId();
      if (!DocumentRights.CLOSED.equals(transaction.access().owner(collection, docId))) {
        remove(stored);
      } else if (context.host().isConnected(peer)
          && fetching.size() < ROUND_ENTRIES
          && fetching.add(docId)) {
        lookups
            .request(peer, deferred.collectionId(), docId)
            .whenComplete((rights, failure) -> fetching.remove(docId));
      }
    } else if (commit == null) {
      if (context.rights(transaction, peer, collection).areAccepted()
          && !receiver.isDeferred(transaction, peer, collection, deferred.docId())) {
        receiver.receiveDeferred(peer, collection, deferred.rights());
        remove(stored);
      }
    } else if (context.host().isConnected(peer)
        && !hashRights(context, transaction, peer, collection, deferred.docId())
            .equals(deferred.content())
        && fetching.size() < ROUND_ENTRIES
        && fetching.add(commit)) {
      fetcher
          .fetchAndMerge(deferred.collectionId(), deferred.docId(), commit, peer, List.of())
          .whenComplete((done, failure) -> fetching.remove(commit))
          .whenCompleteAsync(
              (done, failure) -> {
                if (context.host().isConnected(peer) && !Causes.hasCode(failure, ErrorCode.BUSY)) {
                  remove(stored);
                }
              },
              context.workers());
    }
  }

  /** Removes an entry, unless it was deferred again. */
  private void remove(Stored stored) {
    context.write(
        Origin.LOCAL,
        transaction -> {
          if (Deferred.ALL.get(transaction.local(), stored.key).equals(Optional.of(stored.value))) {
            Deferred.ALL.delete(transaction.local(), stored.key);
          }
        });
  }
}
