package io.defradb.replication.job.retention;

import io.defradb.db.BlockMerger;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.DocumentSummary;
import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.Capacity;
import io.defradb.db.retention.keeper.Ancestry;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.summary.SummaryReader;
import io.defradb.db.retention.summary.SummaryRequest;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.keeper.KeeperClient;
import io.defradb.replication.protocol.keeper.KeeperRequest;
import io.defradb.replication.protocol.push.RemovedHistory;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks keepers about the history that this node has removed, and stores their verdicts.
 * Thread-safe.
 */
public final class KeptHistory implements RemovedHistory {
  private final DocumentReturns returns;
  private final Database database;
  private final KeeperClient client;

  /**
   * The last question about each document. Questions take turns, so that no block is applied and
   * cut while it is judged.
   */
  private final Map<DocId, CompletableFuture<Boolean>> questions = new ConcurrentHashMap<>();

  public KeptHistory(DocumentReturns returns) {
    this.returns = returns;
    this.database = returns.database();
    this.client = new KeeperClient(returns.host());
  }

  @Override
  public CompletionStage<Void> prepare(
      CollectionVersion collection, DocId docId, Cid commit, PeerId from) {
    Eviction marker =
        database.read(
            transaction -> transaction.markers().of(collection.collectionId(), docId).eviction());
    if (marker == null) {
      return CompletableFuture.completedFuture(null);
    }
    List<PeerAddresses> keepers = returns.keepers(collection);
    List<PeerAddresses> sources = new ArrayList<>(keepers);
    if (keepers.stream().noneMatch(keeper -> keeper.id().equals(from))) {
      sources.add(new PeerAddresses(from, List.of()));
    }
    return ask(
            keepers,
            new KeeperRequest.Below(
                collection.collectionId(), docId, marker.heads(), List.of(commit)),
            null)
        .handle(
            (heights, failure) -> failure == null && !heights.isEmpty() && heights.getFirst() > 0)
        .thenComposeAsync(
            isOld -> {
              if (!isOld) {
                return returns
                    .bringBack(collection, List.of(docId), sources)
                    .thenRunAsync(() -> fetchDeparture(collection, docId), returns.workers());
              }
              update(collection, docId, current -> current.withAncestors(List.of(commit)));
              return CompletableFuture.completedFuture(null);
            },
            returns.workers());
  }

  /**
   * Updates a returned document, because the received commit can be older than a missed move. The
   * commit must not wait for that update, which may include it. The next check covers a failure.
   */
  private void fetchDeparture(CollectionVersion collection, DocId docId) {
    var _ = new MissedDepartures(returns, collection).fetch(List.of(docId));
  }

  private void update(CollectionVersion collection, DocId docId, UnaryOperator<Eviction> change) {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
          Optional.ofNullable(markers.eviction()).map(change).ifPresent(markers::put);
        });
  }

  @Override
  public CompletionStage<Verdict> classifyBlocks(
      CollectionVersion collection, DocId docId, Set<Cid> possiblyPruned, Set<Cid> unavailable) {
    var turn = new CompletableFuture<Boolean>();
    return Objects.requireNonNullElse(
            questions.put(docId, turn), CompletableFuture.completedFuture(true))
        .thenComposeAsync(
            previous -> classifyNow(collection, docId, possiblyPruned, unavailable),
            returns.workers())
        .whenComplete((result, failure) -> {
          questions.remove(docId, turn);
          turn.complete(true);
        });
  }

  private CompletionStage<Verdict> classifyNow(
      CollectionVersion collection, DocId docId, Set<Cid> possiblyPruned, Set<Cid> unavailable) {
    try (Transaction transaction = database.begin(true)) {
      BlockMerger merger = transaction.merger();
      ForgottenCommits forgotten = merger.select(collection.collectionId(), docId);
      HistoryCut cut = forgotten.cut();
      List<Cid> open =
          Stream.concat(possiblyPruned.stream(), unavailable.stream())
              .filter(
                  cid -> !merger.isApplied(cid) && forgotten.cutHeight(cid) == DocumentMarkers.NONE)
              .limit(KeeperRequest.BLOCKS_MAX)
              .toList();
      if (cut != null
          && cut.frontier().isEmpty()
          && open.stream().anyMatch(possiblyPruned::contains)) {
        return CompletableFuture.completedFuture(Verdict.UNKNOWN);
      }
      if (cut == null || cut.frontier().isEmpty() || open.isEmpty()) {
        return CompletableFuture.completedFuture(
            verdict(!possiblyPruned.isEmpty() || unavailable.stream().anyMatch(merger::isApplied)));
      }
      var question =
          new KeeperRequest.Below(collection.collectionId(), docId, cut.frontier(), open);
      return ask(returns.keepers(collection), question, null)
          .thenApplyAsync(
              heights ->
                  heights.isEmpty()
                      ? Verdict.UNKNOWN
                      : verdict(
                          ConflictRetry.OWN.run(
                              () -> store(question, cut, heights, possiblyPruned))),
              returns.workers());
    }
  }

  private static Verdict verdict(boolean isStored) {
    return isStored ? Verdict.STORED : Verdict.NONE;
  }

  @Override
  public CompletionStage<DocumentSummary> summary(
      CollectionVersion collection, DocId docId, Cid commit, PeerId from, boolean isNewest) {
    String id = collection.collectionId();
    return request(
        id, database.read(it -> SummaryRequest.of(it, id, docId, commit, isNewest)), from);
  }

  @Override
  public OptionalLong commitsMax(
      Transaction transaction, CollectionVersion collection, PeerId sender) {
    RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
    return policy != null
            && policy.keepers().stream().anyMatch(it -> KeeperClient.parse(it).id().equals(sender))
        ? Capacity.commits(collection, policy)
        : OptionalLong.empty();
  }

  @Override
  public CompletionStage<DocumentSummary> shortcut(
      CollectionVersion collection, DocId docId, Cid commit, PeerId from) {
    String id = collection.collectionId();
    SummaryRequest newest = database.read(it -> SummaryRequest.of(it, id, docId, commit, true));
    return request(id, new SummaryRequest(docId, true, newest.height(), newest.blocks()), from);
  }

  private CompletionStage<DocumentSummary> request(String id, SummaryRequest request, PeerId from) {
    if (!returns.host().peers().protocols(from).contains(KeeperRequest.PROTOCOL)) {
      return CompletableFuture.failedFuture(SummaryReader.unavailable());
    }
    return client
        .send(new PeerAddresses(from, List.of()), new KeeperRequest.Summary(id, request))
        .thenApply(DocumentSummary::read);
  }

  private boolean store(
      KeeperRequest.Below question, HistoryCut cut, List<Long> heights, Set<Cid> possiblyPruned) {
    try (Transaction transaction = database.begin(false)) {
      DocumentMarkers markers = transaction.markers().of(question.collectionId(), question.docId());
      HistoryCut current = markers.cut();
      if (current == null || current.firstSeq() != cut.firstSeq()) {
        return false;
      }
      boolean isResultStored = false;
      for (int i = 0; i < heights.size(); i++) {
        Cid block = question.blocks().get(i);
        if (heights.get(i) > 0) {
          transaction.merger().drop(block);
        }
        if (heights.get(i) > 0 || possiblyPruned.contains(block)) {
          markers.putFingerprint(block, heights.get(i));
          isResultStored = true;
        }
      }
      transaction.commit();
      return isResultStored;
    }
  }

  /**
   * Returns the response of the first keeper that has the history. It is empty if there is no
   * keeper, or if none has the history and one has said so.
   */
  private CompletionStage<List<Long>> ask(
      List<PeerAddresses> keepers, KeeperRequest.Below question, @Nullable String error) {
    boolean isLacking = error != null && error.contains(Ancestry.INCOMPLETE);
    if (keepers.isEmpty()) {
      return error == null || isLacking
          ? CompletableFuture.completedFuture(List.of())
          : CompletableFuture.failedFuture(
              new DefraException(
                  ErrorCode.UNAVAILABLE,
                  "the commit is older than the history that the receiving node has kept, and waits for a keeper: "
                      + error,
                  "DocID",
                  question.docId()));
    }
    return client
        .numbers(keepers.get(0), question, question.blocks().size())
        .exceptionallyCompose(failure ->
            ask(
                keepers.subList(1, keepers.size()),
                question,
                isLacking ? error : KeeperClient.describe(failure)));
  }
}
