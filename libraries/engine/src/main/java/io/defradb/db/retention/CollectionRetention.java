package io.defradb.db.retention;

import io.defradb.cache.LruMap;
import io.defradb.db.CommitReader.Tip;
import io.defradb.db.Transaction;
import io.defradb.db.apply.SizeLimits;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Enforces one policy on one collection, a step at a time. It never waits for a keeper. Not
 * thread-safe.
 */
final class CollectionRetention {
  private static final Logger LOG = Loggers.get("db");
  private static final int PROBE_ROUNDS = 600 * Retention.ROUNDS_PER_SECOND;
  private static final int FAILED_PROBE_ROUNDS = 10 * Retention.ROUNDS_PER_SECOND;
  private static final int PROPOSALS_MAX = 10_000;

  /** Above this share of a size limit, local writes wait while retention frees space. */
  private static final double SLOWING_FROM = 0.9;

  /**
   * The time after which space is no longer expected. A keeper may first have to take a backlog.
   */
  private static final int PROGRESS_ROUNDS = 5 * Retention.ROUNDS_PER_SECOND;

  private static final int KEEPER_PROGRESS_ROUNDS = 300 * Retention.ROUNDS_PER_SECOND;

  /** The time after a start in which writers wait for the keepers to connect and confirm. */
  private static final int START_ROUNDS = 15 * Retention.ROUNDS_PER_SECOND;

  final RetentionPolicy policy;
  private final RetentionContext context;
  private final Runnable wake;
  private final Map<Rule, LogPass> passes = new EnumMap<>(Rule.class);
  private final Map<Rule, Request> requests = new EnumMap<>(Rule.class);

  /**
   * The heads that are to be confirmed for a cut. A keeper never has the newest heads of a busy
   * document.
   */
  private final Map<DocId, Proposal> proposals = new LruMap<>(PROPOSALS_MAX);

  private final PromiseSchedule promising;
  private volatile long probeRound;
  private volatile boolean isKeeperForgetting;
  private String reason = "";
  private boolean hasBegun;

  /** Without a long history, a size limit saves the pass of {@link Rule#HISTORY}. */
  private boolean hasLongHistory;

  private boolean hasRoom;
  private boolean isLoggedAsFull;

  /** The last round in which the collection had room, or in which space was freed. */
  private long progressRound = -KEEPER_PROGRESS_ROUNDS;

  private long freedRound = -PROGRESS_ROUNDS;

  private record Request(Selection selection, CompletableFuture<Void> approved) {}

  private record Proposal(Tip tip, List<Cid> fieldHeads) {}

  /** {@code wake} runs when a keeper has responded. */
  CollectionRetention(RetentionContext context, RetentionPolicy policy, Runnable wake) {
    this.context = context;
    this.policy = policy;
    this.wake = wake;
    this.promising = new PromiseSchedule(() -> context.peers().countConnected(policy));
  }

  /** Takes a step of each rule, and returns whether more can be done at once. */
  boolean step(CollectionVersion collection, CollectionSizes sizes, long round) {
    boolean isMore = false;
    try {
      policy
          .findMismatch(collection)
          .ifPresent(mismatch -> {
            throw new DefraException(ErrorCode.UNSUPPORTED, mismatch);
          });
      if (!hasBegun) {
        begin(collection, sizes);
        hasBegun = true;
      }
      probe(collection, round);
      // A writer must not fill the last tenth while the rules take their time.
      limitWrites(collection, sizes.get(collection), round, hasRoom);
      if (promising.begins(
          sizes.get(collection), policy.maxBytes(), context.database().lastSeq(), round)) {
        passes.remove(Rule.PROMISE);
      }
      for (Rule rule : Rule.values()) {
        isMore |= step(rule, collection, sizes, round);
      }
    } catch (DefraException failure) {
      if (!failure.getMessage().equals(reason)) {
        LOG.atWarn()
            .addKeyValue("Collection", collection.name())
            .addKeyValue("Error", failure.getMessage())
            .log("Retention failed");
      }
      reason = failure.getMessage();
    }
    limitWrites(collection, sizes.get(collection), round, false);
    return isMore;
  }

  /** See {@link PromiseSchedule#obstacle}. */
  Optional<String> confirmationObstacle(long round) {
    return promising.obstacle(round).map(context.peers()::withNames);
  }

  /** {@code isUntried} lets writers wait, because the rules have not yet run at this size. */
  private void limitWrites(CollectionVersion collection, long size, long round, boolean isUntried) {
    SizeLimits limits = context.database().sizeLimits();
    hasRoom = policy.maxBytes() == 0 || size < policy.maxBytes() * SLOWING_FROM;
    if (hasRoom) {
      progressRound = round;
      limits.clear(collection.collectionId());
      if (isLoggedAsFull) {
        isLoggedAsFull = false;
        LOG.atInfo()
            .addKeyValue("Collection", collection.name())
            .log("A collection has room again");
      }
      return;
    }
    String cause =
        size < policy.maxBytes()
            ? ""
            : "the collection has reached its size limit of "
                + policy.maxBytes()
                + " bytes, and its oldest data cannot be removed: "
                + (reason.isEmpty() ? "see `retention status`" : reason);
    int expectedRounds =
        policy.keepers().isEmpty()
            ? PROGRESS_ROUNDS
            : context.peers().hasQuorum(policy) ? KEEPER_PROGRESS_ROUNDS : 0;
    boolean isFreeing =
        isUntried
            || (round < START_ROUNDS && !policy.keepers().isEmpty() && size >= policy.maxBytes())
            || round < Math.max(progressRound + expectedRounds, freedRound + PROGRESS_ROUNDS);
    limits.set(collection.collectionId(), cause, isFreeing);
    if (!cause.isEmpty() && !isFreeing && !isLoggedAsFull) {
      isLoggedAsFull = true;
      LOG.atWarn()
          .addKeyValue("Collection", collection.name())
          .addKeyValue("Error", cause)
          .log("A collection is full, and rejects writes");
    }
  }

  private boolean step(Rule rule, CollectionVersion collection, CollectionSizes sizes, long round) {
    LogPass pass = passes.computeIfAbsent(rule, _ -> new LogPass());
    Request request = requests.get(rule);
    if (request == null) {
      long excess = rule.excess(policy, sizes.get(collection));
      if (excess == 0
          || !pass.isDue(round)
          || (rule == Rule.HISTORY && !hasLongHistory && !Rule.boundsHistory(policy))
          || (rule == Rule.HANDOVER && !isKeeperForgetting)
          || (rule == Rule.PROMISE && (isKeeperForgetting || !promising.isDue(round)))) {
        return false;
      }
      request = select(rule, collection, excess, pass.begin(round), pass.batch());
      requests.put(rule, request);
    }
    if (!request.approved.isDone()) {
      return false;
    }
    requests.remove(rule);
    request.approved.join();
    Selection selection = request.selection;
    hasLongHistory |= selection.hasLongHistory;
    Execution done;
    try {
      done =
          selection.candidates.isEmpty()
                  && selection.leftovers.isEmpty()
                  && (rule != Rule.PROMISE || selection.examined == 0)
              ? null
              : execute(selection, sizes);
    } catch (DefraException failure) {
      pass.fail(round);
      throw failure;
    }
    if (done != null && done.freedBytes > 0) {
      promising.noteFreed(CollectionSizes.withReserve(done.freedBytes));
      freedRound = round;
      progressRound = round;
    }
    pass.end(selection, done, round);
    if (rule == Rule.PROMISE) {
      promising.advance(pass.position(), done != null && done.isBlocked ? done.reason : "", round);
      if (done != null && !done.isBlocked && !done.reason.isEmpty()) {
        promising.noteIncomplete(round);
      }
    }
    return pass.isDue(round);
  }

  private Request select(
      Rule rule, CollectionVersion collection, long excess, long afterSeq, int batch) {
    try (Transaction transaction = context.database().begin(true)) {
      Selection selection =
          new Selection(context, transaction, collection, policy, rule, excess)
              .read(afterSeq, batch);
      for (Candidate candidate : selection.candidates.values()) {
        if (candidate.isCut) {
          Proposal proposal = proposals.get(candidate.docId);
          if (proposal == null || proposal.tip.seq() <= candidate.seqs.getFirst()) {
            proposal = new Proposal(candidate.tip, fieldHeads(transaction, candidate.docId));
            proposals.put(candidate.docId, proposal);
          }
          Tip tip = proposal.tip;
          candidate.tip = tip;
          candidate.fieldHeads = proposal.fieldHeads;
          candidate.seqs.stream()
              .filter(seq -> seq >= tip.seq())
              .findFirst()
              .ifPresent(selection::endBefore);
          candidate.seqs.removeIf(seq -> seq >= tip.seq());
        }
      }
      CompletableFuture<Void> approved =
          new Approval(context, transaction, selection).ask(false).toCompletableFuture();
      if (!approved.isDone()) {
        var _ = approved.thenRun(wake);
      }
      return new Request(selection, approved);
    }
  }

  private static List<Cid> fieldHeads(Transaction transaction, DocId docId) {
    return transaction.commits().heads(docId).stream()
        .flatMap(heads -> heads.fields().stream())
        .flatMap(field -> field.heads().stream())
        .toList();
  }

  private Execution execute(Selection selection, CollectionSizes sizes) {
    Execution done =
        context.database().remove(removal -> new Execution(context, removal, selection).run());
    sizes.add(selection.collection, -done.freedBytes);
    if (selection.rule == Rule.SIZE) {
      reason = context.peers().withNames(done.reason);
    }
    if (!done.evicted.isEmpty()) {
      if (selection.rule == Rule.DROP) {
        LOG.atWarn()
            .addKeyValue("Collection", selection.collection.name())
            .addKeyValue("Count", done.evicted.size())
            .log("Dropped unconfirmed documents at the size limit");
      }
      expireMarkers(selection.collection, sizes, true);
    }
    if (done.cutCommits > 0) {
      expireFingerprints(selection.collection, sizes, true);
    }
    return done;
  }

  private void expireFingerprints(
      CollectionVersion collection, CollectionSizes sizes, boolean isCounted) {
    long deleted = new FingerprintExpiry(context, collection).run(policy, isCounted);
    sizes.add(collection, -deleted * FingerprintExpiry.FINGERPRINT_BYTES);
  }

  private void expireMarkers(
      CollectionVersion collection, CollectionSizes sizes, boolean isCounted) {
    sizes.add(
        collection,
        -new MarkerExpiry(context, collection).run(policy, isCounted) * Eviction.UNIT_BYTES);
  }

  /** Accounts for what was removed before this start, or under another policy. */
  private void begin(CollectionVersion collection, CollectionSizes sizes) {
    boolean hasEvicted;
    boolean hasCut;
    try (Transaction transaction = context.database().begin(true)) {
      var forgotten = new Forgotten(transaction, collection);
      hasEvicted = forgotten.hasEvicted();
      hasCut = forgotten.hasCut();
      if (hasEvicted) {
        context.orders().countRemoved(transaction.catalog().shortId(collection.collectionId()));
      }
    }
    if (hasEvicted) {
      expireMarkers(collection, sizes, false);
    }
    if (hasCut) {
      expireFingerprints(collection, sizes, false);
    }
  }

  /** Asks from time to time whether the keepers forget, and whether one was restored. */
  private void probe(CollectionVersion collection, long round) {
    if (round >= probeRound && !policy.keepers().isEmpty()) {
      probeRound = round + PROBE_ROUNDS;
      proposals.clear(); // a restored keeper may never get these heads again
      context
          .peers()
          .confirm(policy, new ConfirmationRequest(collection.collectionId(), "", true, List.of()))
          .thenAccept(responses -> {
            isKeeperForgetting = responses.values().stream().anyMatch(Confirmation::isForgetting);
            if (!isKeeperForgetting
                && responses.values().stream()
                    .noneMatch(response -> response.blockingReason().isEmpty())) {
              probeRound = round + FAILED_PROBE_ROUNDS;
            }
          });
    }
  }
}
