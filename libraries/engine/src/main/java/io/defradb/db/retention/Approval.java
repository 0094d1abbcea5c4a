package io.defradb.db.retention;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.feed.Deliveries;
import io.defradb.db.identity.DeclaredKey;
import io.defradb.db.identity.Generations;
import io.defradb.db.local.LocalState;
import io.defradb.db.merge.DeferredFields;
import io.defradb.db.merge.PendingCommit;
import io.defradb.db.merge.PendingCommitStore;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.Candidate.Confirmed;
import io.defradb.db.retention.Candidate.Outcome;
import io.defradb.db.retention.Candidate.Waiting;
import io.defradb.db.retention.keeper.Claim;
import io.defradb.db.retention.keeper.Confirmation;
import io.defradb.db.retention.keeper.Confirmation.Progress;
import io.defradb.db.retention.keeper.Confirmation.Verdict;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.HubExpiry;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.document.Value;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which candidates of a selection may be removed: by this node's state, and then by its
 * keepers and its connector.
 */
final class Approval {
  private final RetentionContext context;
  private final Selection selection;
  private final RetentionPolicy policy;
  private final List<Candidate> asked = new ArrayList<>();
  private final List<Candidate> promised = new ArrayList<>();
  private final HubExpiry expiry;
  private final Deliveries.@Nullable Delivered delivered;

  /** Decides what needs no keeper. */
  Approval(RetentionContext context, Transaction transaction, Selection selection) {
    this.context = context;
    this.selection = selection;
    this.policy =
        selection.rule == Rule.PROMISE ? withAllKeepers(selection.policy) : selection.policy;
    CollectionVersion collection = selection.collection;
    LocalState local = transaction.local();
    this.delivered =
        policy.connector().isEmpty()
            ? null
            : context.feed().delivered(local, policy.connector(), collection);
    List<RetentionPeers.Hold> holds =
        selection.rule == Rule.DROP || selection.candidates.isEmpty()
            ? List.of()
            : context.holds(transaction, collection);
    var records = new RetentionRecords(transaction, collection);
    String awaited = records.awaitedKeeper();
    this.expiry = records.hubExpiry();
    var deferred = new DeferredFields(local);
    int shortId = transaction.catalog().shortId(collection.collectionId());
    boolean areKeysAwaited =
        !PendingCommitStore.list(local, PendingCommit.Reason.KEYS, null, 1).isEmpty();
    boolean isRecovering =
        selection.rule != Rule.DROP
            && !selection.candidates.isEmpty()
            && context.peers().awaitsLostCommits(transaction);
    long restoredSeq = isRecovering ? restoredSeq(transaction) : 0;
    for (Candidate candidate : selection.candidates.values()) {
      boolean isPromised =
          !candidate.isCut
              && selection.rule != Rule.HANDOVER
              && selection.promises.contains(candidate.tip.seq());
      boolean isIncomplete =
          deferred.hasAny(shortId, candidate.docId)
              || (areKeysAwaited
                  && !PendingCommitStore.ofKeys(local, candidate.docId, 1).isEmpty());
      candidate.outcome =
          isIncomplete
              ? new Waiting("they have changes that wait for a key or a field", false)
              : decideLocally(
                  candidate,
                  transaction.markers().of(collection.collectionId(), candidate.docId),
                  holds);
      if (candidate.outcome == null && !awaited.isEmpty()) {
        candidate.outcome = new Waiting(awaited, true);
      } else if (!(candidate.outcome instanceof Waiting)
          && isFoundOnlyByIndex(transaction, candidate)) {
        candidate.outcome =
            new Waiting(
                "their DocIDs are not derived from their keys, so a later write of such a key would create a second document. Choose write-once if none is written again",
                false);
      } else if (!(candidate.outcome instanceof Waiting)
          && isRecovering
          && !isPromised
          && candidate.tip.seq() > restoredSeq
          && mayBeRepeated(transaction, candidate)) {
        candidate.outcome =
            new Waiting(
                "this node has started, and still asks its peers for commits that it has lost",
                false);
      }
      if (candidate.outcome == null) {
        candidate.isPromised = isPromised;
        (isPromised ? promised : asked).add(candidate);
      }
    }
  }

  /** A key that was created again can lose against its first history, whenever it was written. */
  private long restoredSeq(Transaction transaction) {
    var forgotten = new Forgotten(transaction, selection.collection);
    return forgotten.wasEmptied() || forgotten.hasExpiredKeys()
        ? 0
        : context.peers().restoredSeq(transaction);
  }

  /** Returns whether an eviction would remove an own write that can lose against other commits. */
  private static boolean mayBeRepeated(Transaction transaction, Candidate candidate) {
    return !candidate.isCut
        && candidate.tip.height() > 1
        && new OwnCommits(transaction.commits()).ownHead(candidate.tip.heads()).isPresent();
  }

  /** Returns whether a write of a document's key would not meet its marker. */
  private boolean isFoundOnlyByIndex(Transaction transaction, Candidate candidate) {
    CollectionVersion collection = selection.collection;
    if (candidate.isCut
        || selection.rule == Rule.DROP
        || !collection.identity().hasKey()
        || !policy.isConfirmed()
        || policy.options().contains(RetentionPolicy.Option.WRITE_ONCE)) {
      return false;
    }
    return transaction
        .documents(Principal.NODE)
        .get(collection, candidate.docId, false)
        .filter(document -> {
          Function<String, Value> values = name -> document.value(collection.indexOf(name));
          Map<String, Value> key = DeclaredKey.of(collection, values);
          long generation =
              Generations.areCounted(collection)
                      && values.apply(DocumentIdentity.GENERATION) instanceof Value.Int number
                  ? number.value()
                  : 0;
          return key.values().stream().noneMatch(Value::isNull)
              && !candidate.docId.equals(
                  generation == 0
                      ? DeclaredKey.docId(collection, key)
                      : Generations.docId(collection, key, generation));
        })
        .isPresent();
  }

  private @Nullable Outcome decideLocally(
      Candidate candidate, DocumentMarkers markers, List<RetentionPeers.Hold> holds) {
    for (RetentionPeers.Hold hold : holds) {
      boolean isAhead = candidate.tip.seq() > hold.afterSeq();
      if (isAhead || hold.docIds().contains(candidate.docId.text())) {
        return new Waiting(hold.reason(), isAhead);
      }
    }
    if (markers.eviction() != null) {
      return new Waiting("they are being fetched back", false);
    }
    if (!candidate.isCut && markers.number(MarkerIndex.PROMISE) != DocumentMarkers.NONE) {
      return new Waiting("another node has cut their history, and relies on this node", false);
    }
    if (selection.rule == Rule.DROP) {
      return new Confirmed(false, false);
    }
    return !candidate.isCut && markers.number(MarkerIndex.HANDOVER) == candidate.tip.seq()
        ? new Confirmed(true, false)
        : null;
  }

  /** Asks the keepers, and completes when every candidate has its outcome. */
  CompletionStage<Void> ask(boolean isPreview) {
    var kept = new Confirmed(!policy.connector().isEmpty(), false);
    if (promised.isEmpty()) {
      return askKeepers(isPreview);
    }
    if (selection.rule == Rule.SIZE && !context.peers().hasQuorum(policy)) {
      promised.forEach(each -> each.outcome = kept);
      asked.forEach(each -> each.outcome = new Waiting("too few keepers are connected", true));
      return CompletableFuture.completedFuture(null);
    }
    // The response for the newest document shows whether a keeper has lost data since its promise.
    Candidate newest = promised.getLast();
    asked.add(newest);
    return askKeepers(isPreview)
        .thenRun(() -> {
          selection.isPromiseBroken =
              newest.outcome instanceof Waiting waiting && !waiting.isBlocking();
          boolean isKept =
              newest.outcome instanceof Confirmed
                  || (selection.rule == Rule.SIZE && !selection.isPromiseBroken);
          promised.forEach(each -> each.outcome = isKept ? kept : newest.outcome);
        });
  }

  private static RetentionPolicy withAllKeepers(RetentionPolicy policy) {
    return new RetentionPolicy(
        policy.evictAfter(),
        policy.filter(),
        policy.maxBytes(),
        policy.keepCommits(),
        policy.keepFor(),
        policy.keepers(),
        0,
        policy.connector(),
        policy.options());
  }

  private CompletionStage<Void> askKeepers(boolean isPreview) {
    List<Claim> claims =
        asked.stream().map(each -> new Claim(each.docId, each.tip.heads(), each.isCut)).toList();
    CompletionStage<Map<String, Confirmation>> responses =
        policy.keepers().isEmpty() || claims.isEmpty()
            ? CompletableFuture.completedFuture(Map.of())
            : context
                .peers()
                .confirm(
                    policy,
                    new ConfirmationRequest(
                        selection.collection.collectionId(),
                        policy.connector(),
                        isPreview,
                        claims));
    return responses.thenAccept(all -> {
      for (int i = 0; i < asked.size(); i++) {
        asked.get(i).outcome = decide(i, all);
      }
    });
  }

  private Outcome decide(int index, Map<String, Confirmation> responses) {
    if (expiry.explains(policy)) {
      Duration age = policy.evictAfter();
      return age != null && context.clockWatch().holdsBack(age)
          ? new Waiting(ClockWatch.CAUSE, true)
          : new Confirmed(true, false);
    }
    Candidate candidate = asked.get(index);
    long expiredUntil = expiry.until(context.clock().instant().getEpochSecond());
    boolean isExpired =
        !candidate.isCut && expiredUntil > 0 && candidate.epochSecond <= expiredUntil;
    Progress best =
        delivered == null ? Progress.STORED : Progress.of(candidate.tip.seq(), delivered);
    String blockingReason = delivered == null ? "" : delivered.blockingReason();
    var unconfirmed = new Waiting("too few keepers have responded", true);
    List<String> confirming = new ArrayList<>();
    boolean isWhole = false;
    for (Map.Entry<String, Confirmation> keeper : responses.entrySet()) {
      Confirmation response = keeper.getValue();
      Verdict verdict = response.verdicts().isEmpty() ? null : response.verdicts().get(index);
      if (verdict == null) {
        unconfirmed =
            new Waiting(
                "the keeper "
                    + keeper.getKey()
                    + " cannot confirm them: "
                    + response.blockingReason(),
                true);
      } else if (verdict.progress() == Progress.MISSING && !isExpired) {
        unconfirmed =
            new Waiting("the keeper " + keeper.getKey() + " lacks their last commits", false);
      } else {
        confirming.add(keeper.getKey());
        isWhole |= verdict.isWhole();
        if (!blockingReason.isEmpty()
            || (response.blockingReason().isEmpty() && verdict.progress().compareTo(best) > 0)) {
          best = verdict.progress();
          blockingReason = response.blockingReason();
        }
      }
    }
    if (confirming.size() < policy.quorum()) {
      return unconfirmed;
    }
    if (confirming.size() < policy.keepers().size() && !candidate.isPromised) {
      candidate.onlyKeepers = confirming;
    }
    if (best == Progress.DELIVERED || (delivered == null && selection.rule != Rule.HANDOVER)) {
      return new Confirmed(best == Progress.DELIVERED, isWhole);
    }
    String cause =
        best == Progress.STORED
            ? " has skipped them, or lacks some of their fields: take a snapshot"
            : " has not delivered them to Kafka yet";
    return new Waiting(
        blockingReason.isEmpty() ? "the connector " + policy.connector() + cause : blockingReason,
        best == Progress.DELIVERING);
  }
}
