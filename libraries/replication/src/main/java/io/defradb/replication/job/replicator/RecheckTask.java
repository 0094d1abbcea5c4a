package io.defradb.replication.job.replicator;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import io.defradb.schedule.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The background task that finds out when a peer begins to show documents that it has stored, for
 * example because it has got their key. It pushes their newest commits again, without the blocks
 * below them: a few documents at a time, and all of them once the first ones are shown.
 *
 * <p>While no such document is known, it asks the peer for them, with backoff. The peer can have
 * got commits in other ways than by a push, or have changed its schema.
 */
final class RecheckTask {
  private static final int FEW = 4;
  private static final int MANY = 256;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration ROUND_DELAY = Duration.ofSeconds(1);
  private static final Backoff ROUNDS =
      Backoff.doubling(Duration.ofSeconds(2), Duration.ofSeconds(20));

  /** The delay of the first request on a connection, so that the head exchange goes first. */
  private static final Duration REQUEST_DELAY = Duration.ofSeconds(20);

  private static final Backoff REQUESTS =
      Backoff.intervals(Backoff.doubling(Duration.ofMinutes(10), Duration.ofHours(3)).steps());

  private final PeerId peer;
  private final ReplicatorStore store;
  private final ReplicatorProblems problems;
  private final BatchReader reader;
  private final PushTarget target;
  private final Scheduler scheduler;
  private final Task rounds;
  private final Task requests;

  /** The last name of the previous round; empty at the start of a pass. */
  private String last = "";

  private int roundSize = FEW;

  RecheckTask(
      PeerId peer,
      ReplicatorStore store,
      ReplicatorProblems problems,
      BatchReader reader,
      ReplicatorTask.Setting setting) {
    this.peer = peer;
    this.store = store;
    this.problems = problems;
    this.reader = reader;
    this.target = setting.target();
    this.scheduler = setting.scheduler();
    this.rounds = scheduler.task("Rechecking documents", peer, ROUNDS, this::runRound);
    this.requests = scheduler.task("Requesting problems", peer, REQUESTS, this::request);
  }

  /** Schedules a round and an early request, because the peer has connected. */
  void connected() {
    wake();
    requests.resetBackoff();
    requests.request(scheduler.vary(REQUEST_DELAY));
  }

  /** Schedules a round. */
  void wake() {
    rounds.request(ROUND_DELAY);
  }

  void stop() {
    rounds.close();
    requests.close();
  }

  private CompletionStage<Outcome> runRound() {
    List<String> rest = problems.beginRecheck(last, roundSize);
    List<String> names = rest.isEmpty() ? problems.beginRecheck("", roundSize) : rest;
    roundSize = FEW;
    if (names.isEmpty()) {
      return Outcome.DONE.now();
    }
    last = names.get(names.size() - 1);
    return reader.identify(scheduler).thenCompose(known -> push(names));
  }

  private CompletionStage<Outcome> push(List<String> names) {
    List<PushItem> items =
        reader.pending(names, Map.of()).stream().map(PushItem::headsOnly).toList();
    return new BatchDelivery(target, peer, items, LIMIT, rounds::isClosed)
        .start()
        .thenApplyAsync(result -> pushed(items, result), scheduler);
  }

  private Outcome pushed(List<PushItem> items, BatchDelivery.Result result) {
    if (rounds.isClosed() || result.isUnreachable() || !problems.endRecheck(items, result)) {
      return Outcome.RETRY;
    }
    roundSize = MANY;
    return Outcome.Step.CONTINUE;
  }

  private CompletionStage<Outcome> request() {
    if (!rounds.isIdle()) {
      return new Outcome.Repeat(REQUEST_DELAY).now();
    }
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (String id : store.find(peer).map(ReplicatorState::collectionIds).orElseGet(TreeSet::new)) {
      done =
          done.thenCompose(previous -> target.unapplied(peer, id))
              .thenAcceptAsync(reported -> suspect(id, reported), scheduler);
    }
    return done.thenApply(all -> Outcome.RETRY);
  }

  private void suspect(String collectionId, List<Problem> reported) {
    if (problems.suspect(collectionId, reported)) {
      wake();
    }
  }
}
