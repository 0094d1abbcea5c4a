package io.defradb.replication.protocol.push;

import io.defradb.acp.Principal;
import io.defradb.dag.BlockCodec;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.merge.MergeQueue;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockExchange;
import io.defradb.libp2p.protocol.bitswap.BlockSession;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.schedule.Scheduler;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles a commit that a peer pushes or announces: fetches its missing ancestors and other linked
 * blocks, then merges it into the database. Success means that the commit is applied, or completely
 * stored and waiting for its key. A commit whose blocks are unavailable is stored as pending and
 * retried by {@link #retryPendingCommits}. {@link IncomingCommit} has the steps. Thread-safe and
 * non-blocking.
 */
public final class PushLogReceiver {

  private final MergeQueue merges;
  private final BlockExchange exchange;
  private final UnauthorizedCommits unauthorized = new UnauthorizedCommits();
  private final ReceivedProblems problems;
  private final IncomingCommits incoming;
  private final DagFetch.Services fetching;
  private final BundleIntake bundles;
  private final CommitRetries retries;

  /**
   * Creates a receiver.
   *
   * @param keys obtains the keys of encrypted commits
   * @param proof identifies peers that send unsigned commits
   * @param rules the rules of this node, whose ID is {@code self}
   */
  public PushLogReceiver(
      Database database,
      MergeQueue merges,
      BlockExchange exchange,
      SubDags subDags,
      KeySource keys,
      PeerProof proof,
      RemovedHistory history,
      Scheduler scheduler,
      Warnings warnings,
      PeerId self,
      Supplier<PeerRules> rules) {
    this.merges = merges;
    this.exchange = exchange;
    this.problems = new ReceivedProblems(database, warnings, self, rules);
    var roundRobin = new RetryRoundRobin(merges);
    var peerMerges = new PeerMerges(merges, proof, unauthorized);
    var encrypted = new EncryptedCommits(merges, peerMerges, roundRobin, keys, scheduler);
    this.fetching =
        new DagFetch.Services(
            database, subDags, scheduler.workers(), new FetchMemoryBudget(merges.memory()));
    var services =
        new IncomingCommit.Services(
            fetching, exchange, merges, peerMerges, encrypted, problems, history);
    this.incoming = new IncomingCommits(services);
    this.bundles = new BundleIntake(services);
    this.retries = new CommitRetries(incoming, merges, roundRobin, encrypted, scheduler, warnings);
  }

  /**
   * Receives a pushed commit, and returns why this node does not show it as it was sent. Fails with
   * BUSY if too many are being processed, COLLECTION_NOT_FOUND, BLOCK_NOT_FOUND if something below
   * it is unavailable, and PEER_FAULT, INVALID_CBOR or SIGNATURE_INVALID if it is permanently
   * invalid. Fails with FORBIDDEN if its signer, or that of a commit below it, may not change the
   * document.
   */
  public CompletionStage<List<Problem>> receive(PushLog log, PeerId from) {
    return receiveBundle(ReportedCommit.of(log, from), log, from);
  }

  /**
   * Responds like {@link #receive} for an applied commit. Otherwise fails with FORBIDDEN, which is
   * not counted.
   */
  CompletionStage<List<Problem>> probe(PushLog log, PeerId from) {
    return CompletableFuture.runAsync(() -> requireApplied(log, from), fetching.workers())
        .thenCompose(applied -> receive(log, from));
  }

  private void requireApplied(PushLog log, PeerId from) {
    try (Transaction transaction = fetching.database().begin(true)) {
      CollectionVersion collection =
          MergeQueue.collection(transaction.catalog(), log.collectionId());
      if (!merges.admitsSender(from.toString(), collection)
          || !transaction.merger().isApplied(log.cid())) {
        throw new DefraException(ErrorCode.FORBIDDEN, "the commit is not applied");
      }
    }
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
    var commit = ReportedCommit.of(log, author);
    return receiveBundle(commit, log, from)
        .whenComplete((found, failure) -> retries.postponeIfBusy(commit, from, failure))
        .thenAccept(logged -> {});
  }

  private CompletionStage<List<Problem>> receiveBundle(
      ReportedCommit commit, PushLog log, PeerId from) {
    if (!BlockCodec.isCommit(log.block().unsafeArray())) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.PEER_FAULT, "failed to unmarshal block"));
    }
    List<Bytes> bundled = new ArrayList<>(log.below());
    bundled.add(log.block());
    return incoming.receive(commit, from, bundled);
  }

  /**
   * Returns the entry point for commits of which only the CID is known.
   *
   * @param assumedAuthor {@link Principal#NODE} to fetch on behalf of a user who may change the
   *     documents in every way, else {@link Principal#ANONYMOUS}
   */
  public HeadFetcher fetcher(Principal assumedAuthor) {
    return new HeadFetcher() {
      @Override
      public CompletionStage<Void> fetchAndMerge(
          String collectionId, @Nullable DocId docId, Cid head, PeerId from, List<Cid> below) {
        return fetch(
            new ReportedCommit(collectionId, docId, head, from, assumedAuthor), from, below);
      }

      @Override
      public CompletionStage<Set<Cid>> fetchAndMergeAll(
          String collectionId, Map<Cid, DocId> heads, PeerId from) {
        return heads.size() > 1 && fetching.subDags().isSupportedBy(from)
            ? new BundleFetch(fetching, bundles, from, assumedAuthor).run(collectionId, heads)
            : CompletableFuture.completedFuture(Set.of());
      }
    };
  }

  /** Returns the entry point for many commits that arrive with their blocks. */
  public BundleIntake bundles() {
    return bundles;
  }

  private CompletionStage<Void> fetch(ReportedCommit reportedCommit, PeerId from, List<Cid> below) {
    if (below.isEmpty()
        || fetching.subDags().isSupportedBy(from)) { // the peer sends everything at once
      return incoming.receive(reportedCommit, from, List.of()).thenAccept(logged -> {});
    }
    Set<Cid> expected = new LinkedHashSet<>(List.of(reportedCommit.cid()));
    expected.addAll(below);
    BlockSession session = exchange.session(List.of(from));
    return new ExpectedBlocks(session, fetching.memoryBudget(), expected)
        .fetch()
        .whenComplete((blocks, never) -> session.close())
        .thenCompose(blocks -> incoming.receive(reportedCommit, from, blocks))
        .thenAccept(logged -> {});
  }

  /**
   * Retries some of the pending commits, and the following ones at the next call. Also fetches
   * announced commits for which this node was too busy. Call it periodically and whenever a peer
   * has connected.
   */
  public void retryPendingCommits() {
    retries.schedule();
  }

  /**
   * Returns the number of commits rejected because too many were being processed. Peers send pushed
   * ones again, and this node fetches announced ones later.
   */
  public long countOverloadRejections() {
    return incoming.overloadRejections();
  }

  /** Returns the number of commits rejected because their signers or senders lack rights. */
  public long countUnauthorizedCommits() {
    return unauthorized.count() + merges.rejections().count();
  }

  /** Returns the number of received commits that cannot be applied yet. Reads the store. */
  public int countPendingCommits() {
    return merges.pending().count();
  }

  /** Returns the number of received commits that had a problem with this cause. */
  public long countProblems(Notice cause) {
    return problems.count(cause);
  }

  /**
   * Requests proof of identity from a peer that has sent unsigned commits, so that access control
   * can check whether that peer may change the documents.
   */
  @FunctionalInterface
  public interface PeerProof {
    /**
     * Returns the proven identity, or the anonymous one if the peer proves none. Fails if the peer
     * cannot be asked now. Must not block.
     */
    CompletionStage<Principal> of(PeerId peer);
  }
}
