package io.defradb.replication.protocol.push;

import io.defradb.db.BlockMerger;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentSummary;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.summary.SummaryBlocks;
import io.defradb.document.DocId;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;

/**
 * Fetches the blocks of a document's summary from its sender, and merges it. Use an instance once.
 */
final class SummaryFetch {
  private static final Logger LOG = Loggers.get("net");
  private static final Duration BLOCK_LIMIT = Duration.ofSeconds(10);
  private static final int UNDER_WAY_MAX = 64;
  private static final String LOST =
      "a write in the summary of a cut history did not win against a concurrent commit. Write the value again if it is needed";

  private static final String MAY_BE_LOST =
      "a write in the summary of a cut history did not win. This node has cut the history too, so it may never have had the write. Write the value again if it is needed";

  private final IncomingCommit.Services services;
  private final CollectionVersion collection;
  private final ReportedCommit commit;
  private final DocumentSummary summary;
  private final SummaryBlocks blocks;
  private final BlockSession session;

  /** Prepares the fetch from the owner of a commit. */
  SummaryFetch(
      IncomingCommit.Services services,
      CollectionVersion collection,
      ReportedCommit commit,
      DocumentSummary summary) {
    this.services = services;
    this.collection = collection;
    this.commit = commit;
    this.summary = summary;
    this.blocks = new SummaryBlocks(collection, summary);
    this.session = services.exchange().session(List.of(commit.owner()));
  }

  /** Completes when the summary is applied, and fails like the merge of a commit. */
  CompletionStage<Void> run() {
    var fetched = new CompletableFuture<Void>();
    fetchNext(Map.of(), fetched);
    return fetched
        .whenComplete((done, failure) -> session.close())
        .thenApply(done -> services.fetching().database().read(this::findLostWrites))
        .thenCompose(lost ->
            merge(commit.merge(blocks.all()).with(summary))
                .thenRun(() -> lost.forEach(services.problems()::warnOfSummarized)));
  }

  /**
   * Returns the summary's values that lose against higher changes of this node. The merge omits
   * their commits, so the log has no conflict. A node with a cut history may have had such a
   * commit, and reports it unless a fingerprint proves that.
   */
  private List<Problem> findLostWrites(Transaction transaction) {
    DocId docId = Objects.requireNonNull(commit.docId());
    CommitReader commits = transaction.commits();
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), docId);
    String detail = markers.cut() == null ? LOST : MAY_BE_LOST;
    return commits.heads(docId).stream()
        .flatMap(heads -> heads.fields().stream())
        .filter(own -> loses(own, markers, transaction))
        .map(own ->
            new Problem(
                Notice.LOST_WRITE, collection.name(), docId.text(), own.fieldName(), "", detail))
        .toList();
  }

  private boolean loses(
      CommitReader.FieldHeads own, DocumentMarkers markers, Transaction transaction) {
    String name = own.fieldName();
    DocumentSummary.Field theirs = summary.fields().get(name);
    BlockMerger merger = transaction.merger();
    return theirs != null
        && collection.field(name).filter(it -> !it.crdt().isCounter()).isPresent()
        && !collection.isSecret(name)
        && !theirs.heads().stream()
            .allMatch(head ->
                merger.isApplied(head) || (markers.cut() != null && markers.fingerprint(head) > 0))
        && height(theirs.heads(), transaction) < height(own.heads(), transaction);
  }

  private long height(List<Cid> heads, Transaction transaction) {
    return heads.stream()
        .flatMap(cid ->
            Optional.ofNullable(blocks.all().getOrDefault(cid, transaction.commits().raw(cid)))
                .map(raw -> transaction.merger().decode(cid, raw))
                .stream())
        .mapToLong(block -> block.delta().priority())
        .max()
        .orElse(0);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // every failure completes the result
  private void fetchNext(
      Map<Cid, CompletableFuture<Optional<Bytes>>> last, CompletableFuture<Void> result) {
    CompletableFuture.allOf(last.values().toArray(CompletableFuture<?>[]::new))
        .thenRunAsync(
            () -> {
              last.forEach((cid, block) -> block.join().ifPresent(raw -> blocks.add(cid, raw)));
              Map<Cid, CompletableFuture<Optional<Bytes>>> next = new LinkedHashMap<>();
              services
                  .fetching()
                  .database()
                  .read(transaction -> blocks.next(transaction.commits(), UNDER_WAY_MAX))
                  .forEach(cid -> next.put(cid, request(cid).toCompletableFuture()));
              if (next.isEmpty()) {
                result.complete(null);
              } else {
                fetchNext(next, result);
              }
            },
            services.fetching().workers())
        .exceptionally(failure -> {
          result.completeExceptionally(failure);
          return null;
        });
  }

  /** Returns nothing for a block that the sender lacks. The merge fails if it needs that block. */
  private CompletionStage<Optional<Bytes>> request(Cid cid) {
    SubDags subDags = services.fetching().subDags();
    return session
        .fetch(cid, BLOCK_LIMIT)
        .exceptionallyCompose(tooLarge -> subDags.fetchBlock(commit.owner(), cid))
        .thenApply(Optional::of)
        .exceptionallyCompose(failure ->
            Causes.hasCode(failure, ErrorCode.BLOCK_NOT_FOUND)
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure));
  }

  private CompletionStage<Void> merge(MergeRequest request) {
    return services
        .peerMerges()
        .submit(request)
        .thenCompose(outcome ->
            outcome instanceof MergeOutcome.MissingKeys missing
                ? services.encrypted().mergeWithKeys(request, missing.keys())
                : CompletableFuture.completedFuture(true))
        .thenAccept(isApplied -> {
          if (!isApplied) {
            throw new DefraException(
                ErrorCode.UNAVAILABLE,
                "the receiving node lacks the encryption key of a document whose history is cut."
                    + " Start both nodes with --kms pubsub");
          }
          LOG.atDebug()
              .addKeyValue("Peer", commit.owner())
              .addKeyValue("Collection", collection.name())
              .addKeyValue("DocID", commit.docId())
              .log("Merged the summary of a document whose history is cut");
        });
  }
}
