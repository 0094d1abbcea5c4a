package io.defradb.replication.protocol.push;

import io.defradb.db.BlockMerger;
import io.defradb.db.CommitReader;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.ForgottenCommits;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.DocId;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockExchange;
import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.CommitProblems;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state machine that takes one commit from a peer's report to its merge.
 *
 * <pre>
 * QUEUED → CHECKING → FETCHING → MERGING → DONE
 * </pre>
 *
 * <p>A commit that is already applied goes from CHECKING to DONE, and every state can end in
 * FAILED. Each step starts after the previous one has completed, though possibly on another thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // each step passes its failure to onFailure
final class IncomingCommit {
  private static final Logger LOG = Loggers.get("net");

  /**
   * Maximum number of commits waiting for keys that are reported to a peer, so that it does not
   * send them again.
   */
  private static final int KNOWN_MAX = 256;

  /**
   * The possibly pruned blocks after which a fetch asks a keeper. The number grows with each
   * question.
   */
  private static final int PRUNED_BLOCKS_MIN = 32;

  private static final int PRUNED_BLOCKS_MAX = 16_384;
  private static final int RETURNS_MAX = 2;
  private static final int SUMMARIES_MAX = 2;

  private enum State {
    /** The commit waits for a worker. */
    QUEUED,
    /** The store is asked whether the commit is applied, and for the heads of its document. */
    CHECKING,
    /** Missing ancestors and other linked blocks are fetched from the peer. */
    FETCHING,

    /** A keeper is asked about history that this node has removed. CHECKING or MERGING follows. */
    ASKING_KEEPER,
    /**
     * The history has a gap or is too long, so the sender's summary is merged first. CHECKING
     * follows.
     */
    SUMMARIZING,
    /** The commit is in the database's merge queue. */
    MERGING,
    /** The commit is applied, or completely stored and waiting for its key. */
    DONE,
    FAILED
  }

  /** The services that all incoming commits share. */
  record Services(
      DagFetch.Services fetching,
      BlockExchange exchange,
      MergeQueue merges,
      PeerMerges peerMerges,
      EncryptedCommits encrypted,
      ReceivedProblems problems,
      RemovedHistory history) {}

  /** The resources that are held in the states FETCHING and MERGING. */
  private record Transfer(BlockSession session, DagFetch fetch) {}

  private final IncomingCommits registry;
  private final Services services;
  private ReportedCommit commit;
  private final PeerId from;
  private final List<Bytes> bundled;
  private final CompletableFuture<List<Problem>> result = new CompletableFuture<>();
  private State state = State.QUEUED;

  private boolean isNewUnderPolicy;
  private int returns;
  private int summaries;
  private boolean wasCut;
  private boolean hasTriedShortcut;
  private HistoryLength length = HistoryLength.unlimited();
  private int prunedBlocksMax = PRUNED_BLOCKS_MIN;
  private @Nullable CollectionVersion collection;
  private @Nullable Transfer transfer;

  IncomingCommit(
      IncomingCommits registry,
      Services services,
      ReportedCommit commit,
      PeerId from,
      List<Bytes> bundled) {
    this.registry = registry;
    this.services = services;
    this.commit = commit;
    this.from = from;
    this.bundled = bundled;
  }

  /** Returns why this node does not show the commit as it was sent; empty if it does. */
  CompletionStage<List<Problem>> result() {
    return result;
  }

  /** Hands the commit to a worker, or fails with BUSY. Call it once. */
  void start() {
    try {
      services.fetching.workers().execute(() -> step(this::check));
    } catch (RejectedExecutionException full) {
      onFailure(registry.rejectAsOverload());
    }
  }

  private void check() {
    state = State.CHECKING;
    List<Cid> heads;
    ForgottenCommits forgotten;
    DocId docId = commit.docId();
    try (Transaction transaction = services.fetching.database().begin(true)) {
      CollectionVersion version =
          MergeQueue.collection(transaction.catalog(), commit.collectionId());
      collection = version;
      if (!services.merges.admitsSender(commit.owner().toString(), version)) {
        throw services.merges.rejections().ofSender(version);
      }
      BlockMerger merger = transaction.merger();
      forgotten = docId == null ? null : merger.select(version.collectionId(), docId);
      boolean mayBePending = bundled.isEmpty(); // only a merge removes a pending commit
      if (!mayBePending && merger.isApplied(commit.cid())) {
        succeed(new CommitProblems(transaction, version).of(docId, commit.cid(), commit.owner()));
        return;
      }
      heads = heads(transaction.commits(), version, commit.docId());
      // A document that has returned in part shows an old state, so it needs repeated commits.
      Eviction marker = forgotten == null || !heads.isEmpty() ? null : forgotten.eviction();
      if (!mayBePending && marker != null && marker.contains(commit.cid())) {
        succeed(List.of()); // a repeated commit is delivered, even if a running return fails
        return;
      }
      isNewUnderPolicy = version.policy() != null && heads.isEmpty();
      length = allowedLength(transaction, version);
    }
    CollectionVersion version = Objects.requireNonNull(collection);
    if (forgotten == null || docId == null || !forgotten.needsReturn(commit.cid())) {

      HistoryCut cut = forgotten == null ? null : forgotten.cut();
      wasCut = cut != null;
      boolean hasKeeper = cut == null || !cut.frontier().isEmpty();
      fetch(
          forgotten == null ? List.of(commit.cid()) : forgotten.tips(commit.cid()),
          heads,
          new PossiblyPrunedBlocks(
              version.collectionId(),
              forgotten == null || forgotten.isEmpty() ? null : docId,
              hasKeeper ? prunedBlocksMax : 1));
    } else if (++returns > RETURNS_MAX) {
      throw forgotten.waitsForKeeper();
    } else {
      await(
          State.ASKING_KEEPER,
          services.history.prepare(version, docId, commit.cid(), from),
          done -> check());
    }
  }

  /** Only a device can skip commits, because the connectors of a hub need all of them. */
  private HistoryLength allowedLength(Transaction transaction, CollectionVersion version) {
    DocId docId = commit.docId();
    if (docId == null || hasTriedShortcut || !services.problems.isDevice()) {
      return HistoryLength.unlimited();
    }
    return new HistoryLength(
        transaction.commits().tip(version, docId).map(CommitReader.Tip::height).orElse(0L),
        services.history.commitsMax(transaction, version, commit.owner()).orElse(Long.MAX_VALUE));
  }

  private void fetch(List<Cid> tips, List<Cid> heads, PossiblyPrunedBlocks pruned) {
    BlockSession session = services.exchange.session(List.of(from));
    var fetch =
        new DagFetch(
            services.fetching,
            session,
            from,
            pruned,
            length,
            () -> known(heads),
            blocks -> services.merges.pending().keep(commit.merge(blocks)));
    transfer = new Transfer(session, fetch);
    await(State.FETCHING, fetch.start(tips, bundled), fetched -> resolve(pruned, fetched));
  }

  private void resolve(PossiblyPrunedBlocks pruned, Map<Cid, Bytes> fetched) {
    if (length.isExceeded()) {
      takeShortcut();
      return;
    }
    await(
        State.ASKING_KEEPER,
        pruned.resolve(services.history, Objects.requireNonNull(collection)),
        verdict -> {
          switch (verdict) {
            case NONE -> merge(fetched);
            case STORED -> {
              closeTransfer();
              prunedBlocksMax = Math.min(4 * prunedBlocksMax, PRUNED_BLOCKS_MAX);
              check();
            }
            case UNKNOWN ->
                summarize(
                    new DefraException(
                        ErrorCode.UNAVAILABLE,
                        "the commit is older than the history that the receiving node has kept, and"
                            + " neither a keeper nor the sender can tell whether it is new",
                        "DocID",
                        String.valueOf(commit.docId())));
          }
        });
  }

  /** Merges a summary instead of a long history. After a failure, the whole history is fetched. */
  private void takeShortcut() {
    CollectionVersion version = Objects.requireNonNull(collection);
    DocId docId = Objects.requireNonNull(commit.docId());
    hasTriedShortcut = true;
    state = State.SUMMARIZING;
    closeTransfer();
    await(
        State.SUMMARIZING,
        services
            .history
            .shortcut(version, docId, commit.cid(), commit.owner())
            .thenCompose(summary -> new SummaryFetch(services, version, commit, summary).run())
            .handleAsync(
                (done, failure) -> Optional.ofNullable(failure), services.fetching.workers()),
        failure -> {
          failure.ifPresent(it ->
              LOG.atInfo()
                  .addKeyValue("DocID", docId)
                  .addKeyValue("Error", Causes.of(it).getMessage())
                  .log("Fetching a long history, because its summary has failed"));
          check();
        });
  }

  /**
   * Merges the sender's summary of the document, and checks the commit again. The first summary
   * replaces as little history as possible, and the second one all of it.
   *
   * @param otherwise is thrown if there is no summary, or after the second one
   */
  private void summarize(DefraException otherwise) {
    DocId docId = commit.docId();
    CollectionVersion version = Objects.requireNonNull(collection);
    if (docId == null || version.isBranchable()) {
      throw otherwise;
    }
    if (++summaries > SUMMARIES_MAX) {
      services.merges.pending().refuse(commit.cid(), commit.collectionId());
      throw otherwise;
    }
    state = State.SUMMARIZING; // reading the store below can fail, and no transfer is open then
    closeTransfer();
    await(
        State.SUMMARIZING,
        services
            .history
            .summary(version, docId, commit.cid(), commit.owner(), summaries > 1)
            .exceptionallyCompose(_ -> CompletableFuture.failedFuture(otherwise))
            .thenCompose(summary -> new SummaryFetch(services, version, commit, summary).run())
            .thenRunAsync(() -> {}, services.fetching.workers()),
        merged -> check());
  }

  /** Merges the commit. The peer that has supplied a new document is asked for its rights. */
  private void merge(Map<Cid, Bytes> fetched) {
    if (isNewUnderPolicy) {
      commit =
          Objects.requireNonNull(transfer)
              .fetch
              .supplier()
              .filter(peer ->
                  services.merges.admitsSender(peer.toString(), Objects.requireNonNull(collection)))
              .map(commit::from)
              .orElse(commit);
    }
    await(
        State.MERGING,
        services.peerMerges.submit(commit.merge(fetched)),
        outcome -> {
          if (outcome instanceof MergeOutcome.KeyWaitFull full) {
            mergeWithoutWaiting(fetched, full.keys());
          } else {
            onMerged(outcome, fetched.keySet());
          }
        });
  }

  /**
   * Requests the keys of a commit that finds no room to wait, and rejects it unless they arrive.
   */
  private void mergeWithoutWaiting(Map<Cid, Bytes> fetched, Set<Cid> keys) {
    await(
        State.MERGING,
        services.encrypted.mergeWithKeys(commit.merge(fetched), keys),
        isApplied -> {
          if (!isApplied) {
            throw new DefraException(ErrorCode.UNAVAILABLE, MergeOutcome.KeyWaitFull.MESSAGE);
          }
          onMerged(new MergeOutcome.Applied(0, List.of(), List.of()), fetched.keySet());
        });
  }

  private void onMerged(MergeOutcome outcome, Set<Cid> stored) {
    services.exchange.stored(stored);
    if (outcome instanceof MergeOutcome.MissingBlocks missing) {
      // Senders recognize the cause by this message, which is the Go node's.
      summarize(
          new DefraException(
              ErrorCode.BLOCK_NOT_FOUND,
              "ipld: could not find " + missing.blocks().iterator().next()));
      return;
    }
    List<Problem> found = services.problems.find(commit, outcome);
    if (outcome instanceof MergeOutcome.MissingKeys missing) {
      services
          .encrypted
          .mergeWithKeys(commit.merge(Map.of()), missing.keys())
          .thenAccept(isApplied -> services.problems.log(commit, isApplied ? List.of() : found));
    } else {
      services.problems.log(commit, found);
    }
    succeed(found);
  }

  private void onFailure(Throwable failure) {
    switch (state) {
      case QUEUED -> fail(failure);
      case CHECKING, ASKING_KEEPER, SUMMARIZING -> failAndLog(failure);
      case FETCHING, MERGING -> onTransferFailure(failure);
      case DONE, FAILED -> {} // the peer has its result
    }
  }

  private void onTransferFailure(Throwable failure) {

    if (state == State.MERGING
        && !wasCut
        && Causes.hasCode(failure, ErrorCode.UNAVAILABLE)
        && ++returns <= RETURNS_MAX
        && isCut()) {
      closeTransfer(); // another peer's summary was merged during the fetch
      step(this::check);
      return;
    }
    try {
      if (isPermanent(failure)) {
        services.merges.pending().refuse(commit.cid(), commit.collectionId());
      }
    } finally {
      failAndLog(failure);
    }
  }

  private void succeed(List<Problem> found) {
    finish(State.DONE);
    result.complete(found);
  }

  private void fail(Throwable failure) {
    finish(State.FAILED);
    result.completeExceptionally(failure);
  }

  private void failAndLog(Throwable failure) {
    fail(failure);
    services.problems.failed(commit, collection, failure);
  }

  /** Frees all resources before the result is known, because callers then send the next commit. */
  private void finish(State last) {
    state = last;
    closeTransfer();
    registry.remove(commit.cid(), from, bundled);
  }

  private void closeTransfer() {
    if (transfer != null) {
      transfer.session.close();
      transfer.fetch.release();
      transfer = null;
    }
  }

  /** Enters a state until {@code stage} completes, and continues with {@code next} on success. */
  private <T> void await(State waiting, CompletionStage<T> stage, Consumer<T> next) {
    state = waiting;
    stage.whenComplete((value, failure) -> {
      if (failure == null) {
        step(() -> next.accept(value));
      } else {
        onFailure(Causes.of(failure));
      }
    });
  }

  private void step(Runnable action) {
    try {
      action.run();
    } catch (RuntimeException | Error failure) {
      onFailure(failure);
    }
  }

  private boolean isCut() {
    DocId docId = commit.docId();
    return docId != null
        && services.fetching.database().read(transaction -> transaction.commits().isCut(docId));
  }

  /** Returns this node's heads of the document or collection that the commit belongs to. */
  static List<Cid> heads(
      CommitReader commits, CollectionVersion collection, @Nullable DocId docId) {
    return docId == null
        ? commits.collectionHeads(collection)
        : commits.tip(collection, docId).map(CommitReader.Tip::heads).orElse(List.of());
  }

  /** Returns the heads, and the complete commits that wait for keys. */
  private List<Cid> known(List<Cid> heads) {
    List<Cid> known = new ArrayList<>(heads);
    known.addAll(services.merges.pending().waitingForKeys(commit.docId(), KNOWN_MAX));
    return known;
  }

  /** Returns whether the commit is permanently invalid, regardless of its sender. */
  private static boolean isPermanent(Throwable failure) {
    return failure instanceof DefraException known
        && switch (known.code().category()) {
          case INVALID, REFUSED, TOO_LARGE -> true;
          case NOT_FOUND, GONE, FORBIDDEN, RETRY, INTERNAL -> false;
        };
  }
}
