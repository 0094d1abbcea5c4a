package io.defradb.replication.job.replicator;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import io.defradb.replication.job.reconcile.Answer;
import io.defradb.replication.job.reconcile.Occasion;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.job.reconcile.Reconcilers;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds out when a peer begins to show documents that it has stored, for example because it has got
 * their key. It pushes their newest commits again, without the blocks below them: a few documents
 * at a time, and all of them once the first ones are shown.
 *
 * <p>While no such document is known, it asks the peer for them. The peer can have got commits in
 * other ways than by a push, or have changed its schema.
 */
final class Recheck {
  private static final int FEW = 4;
  private static final int MANY = 256;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final PeerId peer;
  private final ReplicatorStore store;
  private final ReplicatorProblems problems;
  private final BatchReader reader;
  private final PushTarget target;
  private final Scheduler scheduler;
  private final Reconcilers reconcilers;

  /** The last name of the previous round; empty at the start of a pass. */
  private String last = "";

  private int roundSize = FEW;

  Recheck(
      PeerId peer,
      ReplicatorStore store,
      ReplicatorProblems problems,
      BatchReader reader,
      ReplicatorTask.Setting setting,
      Reconcilers reconcilers) {
    this.peer = peer;
    this.store = store;
    this.problems = problems;
    this.reader = reader;
    this.target = setting.target();
    this.scheduler = setting.scheduler();
    this.reconcilers = reconcilers;
  }

  /** Asks {@link Question#UNAPPLIED}. */
  CompletionStage<Answer> pushAgain() {
    List<String> rest = problems.beginRecheck(last, roundSize);
    List<String> names = rest.isEmpty() ? problems.beginRecheck("", roundSize) : rest;
    roundSize = FEW;
    if (names.isEmpty()) {
      return Answer.NOTHING.now();
    }
    last = names.getLast();
    return reader.identify(scheduler).thenCompose(known -> push(names));
  }

  private CompletionStage<Answer> push(List<String> names) {
    List<PushItem> items =
        reader.pending(names, Map.of()).stream().map(PushItem::headsOnly).toList();
    return new BatchDelivery(target, peer, items, LIMIT, this::isClosed)
        .start()
        .thenApplyAsync(result -> pushed(items, result), scheduler);
  }

  private Answer pushed(List<PushItem> items, BatchDelivery.Result result) {
    if (isClosed() || result.isUnreachable() || !problems.endRecheck(items, result)) {
      return Answer.OPEN;
    }
    roundSize = MANY;
    return Answer.MORE;
  }

  private boolean isClosed() {
    return !reconcilers.has(peer, Question.UNAPPLIED);
  }

  /** Asks {@link Question#PROBLEMS}. */
  CompletionStage<Answer> requestProblems() {
    if (reconcilers.isOpen(peer, Question.UNAPPLIED)) {
      return Answer.BUSY.now();
    }
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (String id : store.find(peer).map(ReplicatorState::collectionIds).orElseGet(TreeSet::new)) {
      done =
          done.thenCompose(previous -> target.unapplied(peer, id))
              .thenAcceptAsync(reported -> suspect(id, reported), scheduler);
    }
    return done.thenApply(all -> Answer.OPEN);
  }

  private void suspect(String collectionId, List<Problem> reported) {
    if (problems.suspect(collectionId, reported)) {
      reconcilers.note(peer, Occasion.NOT_SHOWN);
    }
  }
}
