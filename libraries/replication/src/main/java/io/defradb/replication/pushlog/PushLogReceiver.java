package io.defradb.replication.pushlog;

import io.defradb.acp.Principal;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitReader;
import io.defradb.db.Database;
import io.defradb.db.MergeOutcome;
import io.defradb.db.Transaction;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.PendingCommit;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockExchange;
import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.problem.CommitProblems;
import io.defradb.replication.subdag.SubDags;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a commit that a peer pushes or announces: fetches its missing ancestors and other linked
 * blocks, then merges it into the database. Success means that the commit is applied, or completely
 * stored and waiting for its key. A commit whose blocks are unavailable is stored as pending and
 * retried by {@link #retryPendingCommits}. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled at the end of the chain
public final class PushLogReceiver {
  private static final Logger LOG = LoggerFactory.getLogger("net");

  /** Commits processed concurrently. */
  private static final int OPEN_MAX = 512;

  /** Guaranteed share of one peer; a replicator pushes fewer concurrently. */
  private static final int FAIR_OPEN = 64;

  private static final int PENDING_MAX = 10_000;

  /**
   * Maximum number of commits waiting for keys that are reported to a peer, so that it does not
   * send them again.
   */
  private static final int KNOWN_MAX = 256;

  /** Limit for {@link FetchMemoryBudget}; each CID takes about 130 bytes. */
  private static final int CIDS_MAX = 1_000_000;

  private final Database database;
  private final MergeQueue merges;
  private final PeerMerges peerMerges;
  private final RefusedCommits refusedCommits = new RefusedCommits(System::nanoTime);
  private final ReceivedProblems problems;
  private final BlockExchange exchange;
  private final DagFetch.Services services;
  private final EncryptedCommits encrypted;
  private final Executor workers;
  private final Map<ReceiveKey, CompletableFuture<List<Problem>>> open = new HashMap<>();
  private final FairShareLimiter<PeerId> limiter = new FairShareLimiter<>(OPEN_MAX, FAIR_OPEN);
  private final LongAdder refused = new LongAdder();
  private final AtomicBoolean isRetrying = new AtomicBoolean();
  private final RetryRoundRobin roundRobin;
  private final PostponedCommits postponedCommits = new PostponedCommits();

  /**
   * Identifies a commit that is being received.
   *
   * @param from the peer from which it is fetched; an unresponsive one does not block others that
   *     have the commit
   */
  private record ReceiveKey(Cid cid, PeerId from) {}

  /**
   * Creates a receiver with the default limits.
   *
   * @param keys obtains the keys of encrypted commits
   * @param proof identifies peers that send unsigned commits
   */
  public PushLogReceiver(
      Database database,
      MergeQueue merges,
      BlockExchange exchange,
      SubDags subDags,
      KeySource keys,
      PeerProof proof,
      Executor workers) {
    this(database, merges, exchange, subDags, keys, proof, workers, CIDS_MAX);
  }

  /**
   * Creates a receiver. {@code cidsMax} limits the blocks examined at a time, for all commits
   * together.
   */
  public PushLogReceiver(
      Database database,
      MergeQueue merges,
      BlockExchange exchange,
      SubDags subDags,
      KeySource keys,
      PeerProof proof,
      Executor workers,
      int cidsMax) {
    this.database = database;
    this.merges = merges;
    this.roundRobin = new RetryRoundRobin(merges);
    this.problems = new ReceivedProblems(database);
    this.exchange = exchange;
    this.peerMerges = new PeerMerges(merges, proof, refusedCommits);
    this.encrypted = new EncryptedCommits(merges, peerMerges, roundRobin, keys, workers);
    this.services =
        new DagFetch.Services(database, subDags, workers, new FetchMemoryBudget(cidsMax));
    this.workers = workers;
  }

  /**
   * Receives a pushed commit, and returns why this node does not show it as it was sent. Fails with
   * BUSY if too many are being processed, COLLECTION_NOT_FOUND, BLOCK_NOT_FOUND if something below
   * it is unavailable, and PEER_FAULT, INVALID_CBOR or SIGNATURE_INVALID if it is permanently
   * invalid. Fails with FORBIDDEN if its signer, or that of a commit below it, may not change the
   * document.
   */
  public CompletionStage<List<Problem>> receive(PushLog log, PeerId from) {
    return receive(log, from, from);
  }

  /**
   * Receives a commit announced on a topic, possibly forwarded by a peer that lacks it. Fails like
   * {@link #receive}, and with PEER_FAULT if the message was not signed by the creator that it
   * names. After a failure with BUSY the commit is fetched by {@link #retryPendingCommits}.
   *
   * @param from the peer to ask for what is below the commit
   * @param author the peer that signed the message and has the commit with everything below it
   */
  public CompletionStage<Void> receiveAnnounced(Bytes message, PeerId from, PeerId author) {
    PushLog log = PushLog.decode(message);
    if (!log.creator().equals(author)) {
      return CompletableFuture.failedFuture(
          new DefraException(
              ErrorCode.PEER_FAULT, "the message was not signed by the creator that it names"));
    }
    return receive(log, from, author)
        .thenAccept(logged -> {})
        .whenComplete(
            (done, failure) -> {
              if (failure != null && isBusy(failure)) {
                var commit = ReportedCommit.of(log, author);
                postponedCommits.add(new PostponedCommits.Postponed(commit, from));
              }
            });
  }

  private CompletionStage<List<Problem>> receive(PushLog log, PeerId from, PeerId owner) {
    if (!BlockCodec.isCommit(log.block().unsafeArray())) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.PEER_FAULT, "failed to unmarshal block"));
    }
    List<Bytes> bundled = new ArrayList<>(log.below());
    bundled.add(log.block());
    return receiveOnce(ReportedCommit.of(log, owner), from, bundled);
  }

  /** Receives a commit of which only the CID is known. For {@code docId} see {@link PushLog}. */
  public CompletionStage<Void> fetchAndMerge(
      String collectionId, @Nullable DocId docId, Cid head, PeerId from) {
    return fetchAndMerge(collectionId, docId, head, from, List.of());
  }

  /**
   * Receives a commit with a known CID and known missing ancestors.
   *
   * @param below commits in any order; wrong ones are harmless
   */
  public CompletionStage<Void> fetchAndMerge(
      String collectionId, @Nullable DocId docId, Cid head, PeerId from, List<Cid> below) {
    return fetch(
        new ReportedCommit(collectionId, docId, head, from, Principal.ANONYMOUS), from, below);
  }

  /** Receives a commit on behalf of a user who may change the document in every way. */
  public CompletionStage<Void> fetchForOwner(
      String collectionId, @Nullable DocId docId, Cid head, PeerId from, List<Cid> below) {
    return fetch(new ReportedCommit(collectionId, docId, head, from, Principal.NODE), from, below);
  }

  private CompletionStage<Void> fetch(ReportedCommit reportedCommit, PeerId from, List<Cid> below) {
    if (below.isEmpty()
        || services.subDags().isSupportedBy(from)) { // the peer sends everything at once
      return receiveOnce(reportedCommit, from, List.of()).thenAccept(logged -> {});
    }
    Set<Cid> expected = new LinkedHashSet<>(List.of(reportedCommit.cid()));
    expected.addAll(below);
    BlockSession session = exchange.session(List.of(from));
    return new ExpectedBlocks(session, expected)
        .fetch()
        .whenComplete((blocks, never) -> session.close())
        .thenCompose(blocks -> receiveOnce(reportedCommit, from, blocks))
        .thenAccept(logged -> {});
  }

  /**
   * Retries some of the pending commits, and the following ones at the next call. Also fetches
   * announced commits for which this node was too busy. Call it periodically and whenever a peer
   * has connected.
   */
  public void retryPendingCommits() {
    if (!isRetrying.compareAndSet(false, true)) {
      return; // a retry that has not started yet is enough
    }
    try {
      workers.execute(
          () -> {
            isRetrying.set(false);
            try {
              nextPendingCommits().forEach(this::retry);
              encrypted.retry();
              for (int i = 0; i < RetryRoundRobin.LENGTH; i++) {
                receiveNextPostponed();
              }
            } catch (DefraException unavailable) {
              LOG.atWarn()
                  .addKeyValue("Error", unavailable.getMessage())
                  .log("Retrying pending commits failed");
            }
          });
    } catch (RejectedExecutionException full) {
      isRetrying.set(false); // the next call retries them
    }
  }

  /**
   * Retries a commit, and then the next pending one, because many may have waited for the same
   * peer.
   */
  private void retry(PendingCommit pendingCommit) {
    ReportedCommit reportedCommit = ReportedCommit.again(pendingCommit);
    receiveOnce(reportedCommit, reportedCommit.owner(), List.of())
        .thenRunAsync(
            () -> roundRobin.next(PendingCommit.Reason.BLOCKS, 1).forEach(this::retry), workers);
  }

  /** Receives a postponed commit, and then the next one unless this node is busy again. */
  private void receiveNextPostponed() {
    PostponedCommits.Postponed next = postponedCommits.next();
    if (next != null) {
      receiveOnce(next.commit(), next.from(), List.of())
          .whenComplete(
              (done, failure) -> {
                if (failure != null && isBusy(failure)) {
                  postponedCommits.add(next);
                } else {
                  receiveNextPostponed();
                }
              });
    }
  }

  /** Returns the next commits that wait for blocks. */
  private List<PendingCommit> nextPendingCommits() {
    int dropped = merges.expirePendingCommits(PENDING_MAX);
    if (dropped > 0) {
      LOG.atWarn()
          .addKeyValue("Count", dropped)
          .log("Dropped pending commits that no peer could provide");
    }
    return roundRobin.next(PendingCommit.Reason.BLOCKS, RetryRoundRobin.LENGTH);
  }

  /**
   * Returns the number of commits rejected because too many were being processed. Peers send pushed
   * ones again, and this node fetches announced ones later.
   */
  public long refused() {
    return refused.sum();
  }

  /** Returns the number of commits rejected because their signers may not change the document. */
  public long refusedCommits() {
    return refusedCommits.count();
  }

  /** Returns the number of received commits that cannot be applied yet. Reads the store. */
  public int countPendingCommits() {
    return merges.countWants();
  }

  /** Receives a commit. Concurrent calls for the same commit and peer share one result. */
  private CompletableFuture<List<Problem>> receiveOnce(
      ReportedCommit reportedCommit, PeerId from, List<Bytes> bundled) {
    var receiveKey = new ReceiveKey(reportedCommit.cid(), from);
    var result = new CompletableFuture<List<Problem>>();
    synchronized (open) {
      CompletableFuture<List<Problem>> known = open.get(receiveKey);
      if (known != null) {
        return known;
      }
      if (!limiter.tryAcquire(from)) {
        refused.increment();
        return CompletableFuture.failedFuture(
            new DefraException(ErrorCode.BUSY, "too many commits are being received"));
      }
      open.put(receiveKey, result);
    }
    try {
      workers.execute(
          () -> {
            try {
              begin(reportedCommit, from, bundled, result);
            } catch (RuntimeException | Error failure) {
              end(receiveKey, result, failure);
              problems.failed(reportedCommit, null, failure);
            }
          });
    } catch (RejectedExecutionException full) {
      refused.increment();
      end(
          receiveKey,
          result,
          new DefraException(ErrorCode.BUSY, "too many commits are being received"));
    }
    return result;
  }

  private void end(
      ReceiveKey receiveKey, CompletableFuture<List<Problem>> result, Throwable failure) {
    release(receiveKey, result);
    result.completeExceptionally(failure);
  }

  private void succeed(
      ReceiveKey receiveKey, CompletableFuture<List<Problem>> result, List<Problem> found) {
    release(receiveKey, result);
    result.complete(found);
  }

  private void release(ReceiveKey receiveKey, CompletableFuture<List<Problem>> result) {
    synchronized (open) {
      if (open.remove(receiveKey, result)) {
        limiter.release(receiveKey.from);
      }
    }
  }

  private void begin(
      ReportedCommit reportedCommit,
      PeerId from,
      List<Bytes> bundled,
      CompletableFuture<List<Problem>> result) {
    Cid cid = reportedCommit.cid();
    var receiveKey = new ReceiveKey(cid, from);
    List<Cid> heads;
    CollectionVersion collection;
    try (Transaction transaction = database.begin(true)) {
      collection = MergeQueue.collection(transaction.catalog(), reportedCommit.collectionId());
      boolean isPending = bundled.isEmpty(); // the merge removes a pending commit
      if (!isPending && transaction.merger().isApplied(cid)) {
        succeed(
            receiveKey,
            result,
            new CommitProblems(transaction, collection).of(reportedCommit.docId(), cid));
        return;
      }
      heads = heads(transaction.commits(), collection, reportedCommit.docId());
    }
    BlockSession session = exchange.session(List.of(from));
    var fetch =
        new DagFetch(
            services,
            session,
            from,
            () -> known(heads, reportedCommit.docId()),
            blocks -> merges.keep(reportedCommit.merge(blocks)));
    fetch
        .start(cid, bundled)
        .thenCompose(
            fetched ->
                peerMerges
                    .submit(reportedCommit.merge(fetched))
                    .thenApply(outcome -> checkBlocks(outcome, fetched.keySet())))
        .thenApply(outcome -> afterMerge(reportedCommit, outcome))
        .whenComplete(
            (found, failure) -> {
              session.close();
              fetch.release();
              if (failure != null && !fetch.rest().isEmpty()) {
                receiveAncestorsFirst(reportedCommit, fetch.rest(), from, bundled, result);
                return;
              }
              if (failure == null) {
                succeed(receiveKey, result, found);
                return;
              }
              if (isPermanent(cause(failure))) {
                merges.refuse(cid, reportedCommit.collectionId());
              }
              end(receiveKey, result, cause(failure));
              problems.failed(reportedCommit, collection, cause(failure));
            });
  }

  /** Returns the problems of a merged commit, and requests the keys that it lacks. */
  private List<Problem> afterMerge(ReportedCommit commit, MergeOutcome outcome) {
    List<Problem> found = problems.find(commit, outcome);
    if (outcome instanceof MergeOutcome.MissingKeys missing) {
      encrypted
          .mergeWithKeys(commit.merge(Map.of()), missing.keys())
          .thenAccept(isApplied -> problems.log(commit, isApplied ? List.of() : found));
    } else {
      problems.log(commit, found);
    }
    return found;
  }

  /** Returns the number of received commits that had a problem with this cause. */
  public long countProblems(Problem.Cause cause) {
    return problems.count(cause);
  }

  /**
   * Receives a history that is too long to examine at once in parts, oldest first.
   *
   * @param rest the commits at which it continues
   */
  private void receiveAncestorsFirst(
      ReportedCommit reportedCommit,
      List<Cid> rest,
      PeerId from,
      List<Bytes> bundled,
      CompletableFuture<List<Problem>> result) {
    var receiveKey = new ReceiveKey(reportedCommit.cid(), from);
    try {
      Cid part =
          rest.stream()
              .filter(cid -> !isApplied(cid))
              .findFirst()
              .orElseThrow(FetchMemoryBudget::tooManyBlocks);
      receiveOnce(reportedCommit.below(part), from, List.of())
          .thenRunAsync(
              () -> {
                if (!isApplied(part)) { // it waits for a key
                  throw FetchMemoryBudget.tooManyBlocks();
                }
                begin(reportedCommit, from, bundled, result);
              },
              workers)
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  end(receiveKey, result, cause(failure));
                }
              });
    } catch (RuntimeException failure) {
      end(receiveKey, result, failure);
    }
  }

  private boolean isApplied(Cid cid) {
    try (Transaction transaction = database.begin(true)) {
      return transaction.merger().isApplied(cid);
    }
  }

  /** Returns this node's heads of the chain that the commit belongs to. */
  private static List<Cid> heads(
      CommitReader commits, CollectionVersion collection, @Nullable DocId docId) {
    return docId == null
        ? commits.collectionHeads(collection)
        : commits.tip(collection, docId).map(CommitReader.Tip::heads).orElse(List.of());
  }

  /** Returns the heads, and the complete commits that wait for keys. */
  private List<Cid> known(List<Cid> heads, @Nullable DocId docId) {
    List<Cid> known = new ArrayList<>(heads);
    known.addAll(merges.waitingForKeys(docId, KNOWN_MAX));
    return known;
  }

  private MergeOutcome checkBlocks(MergeOutcome outcome, Set<Cid> stored) {
    exchange.stored(stored);
    if (outcome instanceof MergeOutcome.MissingBlocks missing) {
      throw new DefraException(
          ErrorCode.BLOCK_NOT_FOUND, "ipld: could not find " + missing.blocks().iterator().next());
    }
    return outcome;
  }

  /** Returns whether the commit is permanently invalid, regardless of its sender. */
  private static boolean isPermanent(Throwable failure) {
    return failure instanceof DefraException known
        && switch (known.code().category()) {
          case INVALID, REFUSED, TOO_LARGE -> true;
          case NOT_FOUND, GONE, FORBIDDEN, RETRY, INTERNAL -> false;
        };
  }

  private static boolean isBusy(Throwable failure) {
    return cause(failure) instanceof DefraException known && known.code() == ErrorCode.BUSY;
  }

  private static Throwable cause(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }
}
