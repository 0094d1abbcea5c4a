package io.defradb.replication.protocol.fieldkey;

import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.RightsSource;
import io.defradb.db.merge.SenderRights;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges the keys of secret fields. For the merge queue, it obtains the keys of commits before
 * they are applied. Its background tasks start with the first collection that has field policies.
 * Thread-safe and non-blocking.
 */
public final class FieldKeyExchange implements RightsSource, AutoCloseable {
  /** The call that requests keys. */
  public static final String REQUEST = "GetFieldKeys";

  /** The call that names documents whose keys the receiver can request. */
  public static final String NOTICE = "OfferFieldKeys";

  private final KeyContext context;
  private final RightsSource rights;
  private @Nullable KeyWatch watch;
  private boolean isClosed;

  /** Creates the exchange around the source of the rights of documents. */
  public FieldKeyExchange(KeyContext context, RightsSource rights) {
    this.context = context;
    this.rights = rights;
  }

  /** Starts the search for missing keys. Reads the store. */
  public void start() {
    try (Transaction transaction = context.database().begin(true)) {
      for (CollectionVersion collection : transaction.catalog().active()) {
        activateFor(transaction, collection.collectionId());
      }
    }
  }

  /** Returns the servers of {@link #REQUEST} and {@link #NOTICE}. */
  public List<ProtocolServer.OfRequests<?, ?>> servers() {
    return List.of(new KeyServer(this::activateFor), new KeyServer.Notices(this::fetch));
  }

  private CompletionStage<?> fetch(PeerId peer, KeyMessages.Listing notice) {
    List<DocId> docIds = notice.items().stream().map(item -> new DocId(item.toUtf8())).toList();
    return activateFor(notice)
        .thenCompose(done ->
            new KeyClient(context).fetchDocuments(List.of(peer), notice.collectionId(), docIds));
  }

  private CompletionStage<?> activateFor(KeyMessages.Listing listing) {
    return context.read(transaction -> activateFor(transaction, listing.collectionId()));
  }

  @Override
  public CompletableFuture<MergeOutcome> merge(
      MergeRequest request, Function<SenderRights, CompletableFuture<MergeOutcome>> attempt) {
    if (!needsKeys(List.of(request))) {
      return rights.merge(request, attempt);
    }
    return DeliveredKeys.request(context, List.of(request))
        .thenCompose(
            keys -> rights.merge(request, sender -> attempt.apply(keys.storingAfter(sender))));
  }

  @Override
  public CompletableFuture<Function<MergeRequest, SenderRights>> prepare(
      List<MergeRequest> requests) {
    if (!needsKeys(requests)) {
      return rights.prepare(requests);
    }
    return rights
        .prepare(requests)
        .thenCombine(
            DeliveredKeys.request(context, requests),
            (checks, keys) -> checks.andThen(keys::storingAfter))
        .exceptionally(failure ->
            request -> {
              throw DeliveredKeys.busy(failure);
            });
  }

  private boolean needsKeys(List<MergeRequest> requests) {
    try (Transaction transaction = context.database().begin(true)) {
      return requests.stream()
          .map(MergeRequest::collectionId)
          .distinct()
          .anyMatch(id -> activateFor(transaction, id));
    }
  }

  /** Starts the background tasks if a collection has field policies, and returns whether it has. */
  private boolean activateFor(Transaction transaction, String collectionId) {
    if (PeerRights.withFieldPolicies(transaction, collectionId).isEmpty()) {
      return false;
    }
    synchronized (this) {
      if (watch == null && !isClosed) {
        var search = new KeySearch(context);
        watch = new KeyWatch(context, search, transaction.log().newestSeq());
        search.start();
      }
    }
    return true;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (watch != null) {
      watch.close();
    }
  }
}
