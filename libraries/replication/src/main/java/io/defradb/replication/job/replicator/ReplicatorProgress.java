package io.defradb.replication.job.replicator;

import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.PushFailures;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Records which commits pushed to one replication peer were acknowledged, failed or were rejected,
 * for retries and status reports. Thread-safe.
 */
final class ReplicatorProgress implements RetryQueue {
  private static final Logger LOG = Loggers.get("net");

  private final PeerId peer;
  private final ReplicatorStore store;
  private final InstantSource clock;
  private final ReplicatorProblems problems;
  private final DiscardedPushes discarded;
  private final Runnable onUnapplied;
  private final Runnable onProblem;

  /** The stored rejections. */
  private final NavigableSet<String> rejected = new TreeSet<>();

  private @Nullable Instant lastSuccess;
  private @Nullable String lastFailure;

  /** The reason why nothing can be pushed, {@code null} = the last attempt reached the peer. */
  private @Nullable Problem connectionProblem;

  /**
   * Creates the record. {@code onUnapplied} runs after the peer has not shown a pushed document,
   * and {@code onProblem} after any problem of a push.
   */
  ReplicatorProgress(
      PeerId peer,
      ReplicatorStore store,
      InstantSource clock,
      ReplicatorProblems problems,
      DiscardedPushes discarded,
      Runnable onUnapplied,
      Runnable onProblem) {
    this.onProblem = onProblem;
    this.problems = problems;
    this.discarded = discarded;
    this.onUnapplied = onUnapplied;
    this.peer = peer;
    this.store = store;
    this.clock = clock;
    rejected.addAll(store.rejected(peer));
  }

  synchronized @Nullable Instant lastSuccess() {
    return lastSuccess;
  }

  synchronized @Nullable String lastFailure() {
    return lastFailure;
  }

  /** Returns the current problems, beginning with that of the connection. */
  List<Problem> problems() {
    List<Problem> all = new ArrayList<>(problems.list());
    synchronized (this) {
      if (connectionProblem != null) {
        all.addFirst(connectionProblem);
      }
    }
    return all;
  }

  @Override
  public void reported(List<PushItem> items, BatchDelivery.Result result) {
    removeAccepted(items, result);
    discarded.record(result);
    store
        .find(peer)
        .filter(state -> !state.backfill().isEmpty())
        .ifPresent(state -> discarded.noteAccepted(items, result, state.cursor()));
    if (!result.rejected().isEmpty()) {
      addRejected(result.rejected());
    }
    if (problems.report(items, result)) {
      onUnapplied.run();
    }
    if (!result.problems().isEmpty()) {
      onProblem.run();
    }
  }

  /** Returns the next rejected names, including listed ones that are retried. Does not block. */
  synchronized List<String> rejectedAfter(String last, int max) {
    return Stream.concat(
            rejected.tailSet(last, false).stream().limit(max),
            problems.unauthorized().filter(name -> name.compareTo(last) > 0))
        .distinct()
        .sorted()
        .limit(max)
        .toList();
  }

  synchronized int countRejected() {
    return rejected.size();
  }

  /** Pushes the rejected documents once more. */
  void pushRejectedAgain() {
    Set<String> formerlyRejected;
    synchronized (this) {
      formerlyRejected = Set.copyOf(rejected);
      rejected.clear();
    }
    if (!formerlyRejected.isEmpty()) {
      store.change(peer, state -> state, formerlyRejected, Set.of());
      store.noteRejected(peer, Set.of(), formerlyRejected);
    }
  }

  @Override
  public List<String> pending(String last, int max) {
    return store.pending(peer, last, max);
  }

  @Override
  public void acknowledged(List<PushItem> items, Set<String> acknowledged, boolean isAll) {
    pushed(PushBatch.ofPending(items), Set.of(), acknowledged, isAll);
  }

  @Override
  public void advanced(Set<String> names) {
    if (!names.isEmpty()) {
      store.change(peer, state -> state, names, names); // their ages begin again
    }
  }

  /**
   * Records a pushed batch.
   *
   * @param failed names that are pending now
   * @param acknowledged names that are no longer pending
   * @param isAll whether nothing is pending any more
   */
  void pushed(
      PushBatch pushBatch, Collection<String> failed, Set<String> acknowledged, boolean isAll) {
    List<PushItem> items = pushBatch.items();
    Instant now = clock.instant();
    store.advance(
        peer,
        state ->
            state == null
                ? null // removed meanwhile
                : pushBatch
                    .progress()
                    .apply(state)
                    .withActive(items.isEmpty() ? state.isActive() : isAll, now),
        failed,
        acknowledged,
        pushBatch.leaving());
    synchronized (this) {
      if (!items.isEmpty() && failed.size() < items.size()) {
        lastSuccess = now;
      }
      if (isAll || !items.isEmpty()) {
        connectionProblem = null;
      }
      if (isAll) {
        lastFailure = null;
      }
    }
  }

  private void removeAccepted(List<PushItem> items, BatchDelivery.Result result) {
    Set<String> accepted = new HashSet<>();
    synchronized (this) {
      if (rejected.isEmpty()) {
        return;
      }
      items.stream()
          .map(PushItem::name)
          .filter(name -> !result.failed().contains(name) && !result.rejected().contains(name))
          .filter(rejected::remove)
          .forEach(accepted::add);
    }
    if (!accepted.isEmpty()) {
      store.noteRejected(peer, Set.of(), accepted);
    }
  }

  /**
   * Records rejected documents. They are pushed again when they change or the replicator is
   * configured again.
   */
  private void addRejected(Set<String> names) {
    store.noteRejected(peer, names, Set.of());
    synchronized (this) {
      rejected.addAll(names);
    }
  }

  @Override
  public void failed(Set<String> names, @Nullable Throwable failure) {
    setLastFailure(failure);
  }

  /** Records the reason of a failed push. */
  synchronized void setLastFailure(@Nullable Throwable failure) {
    String text = failure == null ? null : failure.getMessage();
    lastFailure = text == null ? "unknown" : text;
  }

  /** Records the problem of the connection, and logs it unless its cause is the same as before. */
  private synchronized void setConnectionProblem(Problem problem) {
    if (connectionProblem == null || connectionProblem.cause() != problem.cause()) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Cause", problem.cause().label())
          .addKeyValue("Error", problem.text())
          .log(ReplicatorProblems.MESSAGE);
    }
    connectionProblem = problem;
  }

  @Override
  public void unreachable(@Nullable Throwable failure) {
    setLastFailure(failure);
    setConnectionProblem(PushFailures.ofConnection(failure));
    Instant now = clock.instant();
    try {
      if (store.find(peer).map(ReplicatorState::isActive).orElse(false)) {
        store.change(peer, state -> state == null ? null : state.withActive(false, now));
      }
    } catch (DefraException unavailable) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("Error", unavailable.getMessage())
          .log("Storing the state of a replicator failed");
    }
  }
}
