package io.defradb.db.merge;

import io.defradb.db.BlockMerger;
import io.defradb.db.CommitAdmission;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.DocumentSummary;
import io.defradb.db.MergeOutcome;
import io.defradb.db.MergeStep;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** Runs the transactions that merge the requests of peers. Thread-safe; its methods block. */
final class MergeTransactions {
  private static final int COMMITS_PER_TRANSACTION = 500;

  /** Fewer requests do not pay for the scans that replace their look-ups. */
  private static final int PREPARED_FROM = 32;

  private final Database database;
  private final PeerAdmissions admissions;
  private final PendingCommits pending;
  private final Rejections rejections;
  private final PeerMemory memory;
  private final Semaphore largeSteps = new Semaphore(1, true);

  MergeTransactions(
      Database database,
      PeerAdmissions admissions,
      PendingCommits pending,
      Rejections rejections,
      PeerMemory memory) {
    this.database = database;
    this.admissions = admissions;
    this.pending = pending;
    this.rejections = rejections;
    this.memory = memory;
  }

  /**
   * Merges requests of one peer in as few transactions as their memory allows. After an error it
   * halves them to isolate the cause, whose outcome is empty.
   */
  List<Optional<MergeOutcome>> mergeTogether(
      List<MergeRequest> requests, Function<MergeRequest, SenderRights> rights) {
    List<Optional<MergeOutcome>> outcomes = new ArrayList<>();
    while (outcomes.size() < requests.size()) {
      List<MergeRequest> rest = requests.subList(outcomes.size(), requests.size());
      try {
        outcomes.addAll(mergeFirst(rest, rights));
      } catch (DefraException failure) {
        outcomes.addAll(
            rest.size() == 1
                ? List.of(Optional.empty())
                : mergeTogether(rest.subList(0, rest.size() / 2), rights));
      }
    }
    return outcomes;
  }

  /** Merges the first requests that fit into one transaction, at least one. */
  private List<Optional<MergeOutcome>> mergeFirst(
      List<MergeRequest> requests, Function<MergeRequest, SenderRights> rights) {
    String peerId = requests.getFirst().peerId();
    List<Optional<MergeOutcome>> outcomes = new ArrayList<>();
    try (var step = new MergeStep(memory, largeSteps, null);
        PendingCommits.Update update = pending.update(peerId);
        Transaction transaction = database.begin(new Origin.Remote(peerId))) {
      // A rejected commit is submitted again, and counted then.
      PeerAdmissions.Session session = admissions.begin(transaction, peerId, new Rejections());
      if (requests.size() >= PREPARED_FROM) {
        String id = requests.getFirst().collectionId();
        transaction
            .merger()
            .prepare(MergeQueue.collection(transaction.catalog(), id).collectionId());
      }
      for (MergeRequest request : requests) {
        MergeOutcome outcome =
            merge(transaction, step, session, request, request.cid(), rights.apply(request));
        boolean isStored =
            outcome instanceof MergeOutcome.Applied || outcome instanceof MergeOutcome.MissingKeys;
        outcomes.add(
            Optional.of(isStored ? update.record(transaction, request, outcome) : outcome));
        if (step.isFull()) {
          break;
        }
      }
      transaction.commit();
      return outcomes;
    }
  }

  /** Merges a request with its whole history, in as many transactions as that takes. */
  MergeOutcome mergeAlone(MergeRequest request, SenderRights rights) {
    DocumentSummary summary = request.summary();
    if (summary != null) {
      return ConflictRetry.OWN.run(() -> mergeSummary(request, summary, rights));
    }
    Deque<Cid> left = new ArrayDeque<>(List.of(request.cid()));
    List<MergeOutcome.Refusal> refusals = new ArrayList<>();
    var authorization = new HistoryAuthorization();
    int commits = 0;
    while (true) {
      Cid tip = left.removeFirst();
      MergeOutcome outcome =
          ConflictRetry.OWN.run(() -> mergeStage(request, tip, rights, authorization));
      if (outcome instanceof MergeOutcome.Refused refused) {
        refusals.addAll(refused.refusals());
        outcome = refused.others();
        left.clear(); // each later stage would meet the same refusals
      }
      if (!(outcome instanceof MergeOutcome.Applied applied)) {
        return outcome;
      }

      commits += applied.commits();
      applied.left().reversed().forEach(left::addFirst);
      if (left.isEmpty()) {
        var all = new MergeOutcome.Applied(commits, List.of(), applied.violations());
        return refusals.isEmpty() ? all : new MergeOutcome.Refused(all, refusals);
      }
    }
  }

  /** Merges a summary completely, or stores nothing. */
  private MergeOutcome mergeSummary(
      MergeRequest request, DocumentSummary summary, SenderRights rights) {
    String peerId = request.peerId();
    DocId docId = Objects.requireNonNull(request.docId());
    try (Transaction transaction = database.begin(new Origin.Remote(peerId))) {
      CollectionVersion collection =
          MergeQueue.collection(transaction.catalog(), request.collectionId());
      MergeOutcome outcome =
          transaction
              .merger()
              .mergeSummary(
                  collection,
                  docId,
                  summary,
                  request.fetched(),
                  admissions
                      .begin(transaction, peerId, rejections)
                      .admit(request, collection, rights),
                  () ->
                      new NoticeStore(transaction)
                          .add(Notice.COUNTER_INEXACT, collection.name(), List.of(docId)));
      rights.requireComplete();
      if (outcome instanceof MergeOutcome.Applied) {
        transaction.commit();
      }
      return outcome;
    }
  }

  /** Merges {@code tip}, which is the request's commit or one below it, in its own transaction. */
  private MergeOutcome mergeStage(
      MergeRequest request, Cid tip, SenderRights rights, HistoryAuthorization authorization) {
    String peerId = request.peerId();
    try (var step = new MergeStep(memory, largeSteps, request.cid());
        PendingCommits.Update update = pending.update(peerId);
        Transaction transaction = database.begin(new Origin.Remote(peerId))) {
      PeerAdmissions.Session session =
          authorization.of(admissions.begin(transaction, peerId, rejections));
      MergeOutcome outcome = merge(transaction, step, session, request, tip, rights);
      if (tip.equals(request.cid()) || !(outcome instanceof MergeOutcome.Applied)) {
        outcome = update.record(transaction, request, outcome);
      }
      if (!(outcome instanceof MergeOutcome.KeyWaitFull)) {
        transaction.commit();
      }
      if (tip.equals(request.cid())) {
        authorization.complete(step);
      }
      return outcome;
    } catch (DefraException e) {
      if (e.code() == ErrorCode.COLLECTION_NOT_FOUND) {
        pending.keep(request); // gossip announces it once, and the schema version may come later
      } else if (e.code() == ErrorCode.NOT_ADMITTED) {
        pending.refuse(request.cid(), request.collectionId()); // the peer still has its blocks
      }
      throw e;
    }
  }

  private static MergeOutcome merge(
      Transaction transaction,
      MergeStep step,
      PeerAdmissions.Session session,
      MergeRequest request,
      Cid tip,
      SenderRights rights) {
    BlockMerger merger = transaction.merger();
    CollectionVersion collection =
        MergeQueue.collection(transaction.catalog(), request.collectionId());
    CommitAdmission admission = session.admit(request, collection, rights);
    if (request.docId() != null && !request.fetched().containsKey(tip)) {
      merger.select(collection.collectionId(), request.docId());
    }
    merger.useStep(step);
    merger.useDecoded(request.decoded());
    MergeOutcome outcome =
        merger.merge(collection, tip, request.fetched(), COMMITS_PER_TRANSACTION, admission);
    rights.requireComplete();
    return outcome instanceof MergeOutcome.Applied applied
            && applied.commits() > 0
            && applied.violations().isEmpty()
            && merger.wasPlainCreation()
            && transaction.catalog().activeById(collection.collectionId()).isPresent()
        ? new MergeOutcome.Applied(applied.commits(), applied.left(), List.of(), true)
        : outcome;
  }
}
