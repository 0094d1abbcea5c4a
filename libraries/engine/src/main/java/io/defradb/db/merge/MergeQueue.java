package io.defradb.db.merge;

import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.PeerMemory;
import io.defradb.schema.CollectionVersion;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Schedules the merging of commits received from peers into the local database on worker threads.
 * Merges of one document run one after another, as do those of one branchable collection; all
 * others run in parallel. The outcome of a merge is stored: either the applied commits, or the
 * received blocks with a {@link PendingCommit} that names what is missing. Thread-safe.
 */
public final class MergeQueue {
  private final Database database;
  private final PeerAdmissions admissions;
  private final RightsSource rights;
  private final PeerMemory memory;
  private final Rejections rejections = new Rejections();
  private final PendingCommits pending;
  private final MergeTransactions transactions;
  private final DocumentQueues queues;

  /**
   * Creates a queue.
   *
   * @param admissions decide which commits may enter
   * @param rights obtains the rights of protected documents before their commits are merged
   */
  public MergeQueue(
      Database database,
      Executor workers,
      InstantSource clock,
      MergeLimits limits,
      PeerAdmissions admissions,
      RightsSource rights) {
    this.database = database;
    this.admissions = admissions;
    this.rights = rights;
    this.memory = limits.memory();
    this.pending = new PendingCommits(database, clock, limits);
    this.transactions = new MergeTransactions(database, admissions, pending, rejections, memory);
    this.queues = new DocumentQueues(workers, limits.queued());
  }

  public PeerMemory memory() {
    return memory;
  }

  /** Returns the commits that wait for blocks or keys. */
  public PendingCommits pending() {
    return pending;
  }

  /** Returns false if every merge of a peer's commits fails, so that none need be fetched. */
  public boolean admitsSender(String peerId, CollectionVersion collection) {
    return admissions.admitsSender(peerId, collection);
  }

  /** Returns the deliveries that were not admitted. */
  public Rejections rejections() {
    return rejections;
  }

  /**
   * Queues a merge. The future completes on a worker after the outcome is stored. It fails with a
   * {@link DefraException}: BUSY, COLLECTION_NOT_FOUND, NOT_ADMITTED, STORAGE_FULL, or an error of
   * a commit that is invalid and can never be applied.
   */
  public CompletableFuture<MergeOutcome> submit(MergeRequest request) {
    String queueKey;
    try (Transaction transaction = database.begin(true)) {
      queueKey = queueKey(transaction, request);
    } catch (DefraException e) {
      return CompletableFuture.failedFuture(e);
    }
    var result = new CompletableFuture<MergeOutcome>();
    var _ =
        rights
            .merge(
                request,
                sender -> queues.submit(queueKey, () -> transactions.mergeAlone(request, sender)))
            .whenComplete((outcome, failure) -> {
              if (failure == null) {
                result.complete(outcome);
              } else {
                result.completeExceptionally(
                    failure instanceof CompletionException ? failure.getCause() : failure);
              }
            });
    return result;
  }

  /**
   * Queues merges of one peer, which share a transaction where possible, with the checks of {@link
   * #submit}. Only applied commits and those that wait for keys are stored. An outcome is empty
   * after an error; {@link #submit} reports it. The future completes after the outcomes are stored.
   */
  public CompletableFuture<List<Optional<MergeOutcome>>> attemptAll(List<MergeRequest> requests) {
    return rights.prepare(requests).thenCompose(senders -> queueAll(requests, senders));
  }

  private CompletableFuture<List<Optional<MergeOutcome>>> queueAll(
      List<MergeRequest> requests, Function<MergeRequest, SenderRights> senders) {
    List<Map.Entry<String, MergeRequest>> keyed = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      for (MergeRequest request : requests) {
        try {
          keyed.add(Map.entry(queueKey(transaction, request), request));
        } catch (DefraException unknownCollection) {
          keyed.add(Map.entry(request.cid().toString(), request)); // the attempt fails, too
        }
      }
    }
    List<CompletableFuture<Optional<MergeOutcome>>> outcomes =
        queues.submitAll(
            keyed,
            Map.Entry::getKey,
            group ->
                transactions.mergeTogether(
                    group.stream().map(Map.Entry::getValue).toList(), senders));
    return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
        .handle((done, failure) ->
            outcomes.stream()
                .map(one -> one.exceptionally(busy -> Optional.empty()).join())
                .toList());
  }

  private static String queueKey(Transaction transaction, MergeRequest request) {
    CollectionVersion collection = collection(transaction.catalog(), request.collectionId());
    return collection.isBranchable() || request.docId() == null
        ? collection.collectionId()
        : request.docId().text();
  }

  /**
   * Returns the collection's active version.
   *
   * @param id the collection's ID, or that of one of its versions, which the Go node may send
   */
  public static CollectionVersion collection(Catalog catalog, String id) {
    CollectionVersion known = catalog.byVersionId(id).orElse(null);
    String collectionId = known == null ? id : known.collectionId();
    return catalog
        .activeById(collectionId)
        .or(() -> Optional.ofNullable(catalog.isRemoved(collectionId) ? null : known))
        .orElseThrow(() ->
            new DefraException(
                ErrorCode.COLLECTION_NOT_FOUND, "collection not found", "CollectionID", id));
  }
}
