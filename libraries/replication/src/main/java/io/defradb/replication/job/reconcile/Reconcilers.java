package io.defradb.replication.job.reconcile;

import io.defradb.cache.LruMap;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import io.defradb.schedule.TaskScope;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Has a {@link Reconciler} for each peer. A job adds its questions, and reports the occasions for
 * them. An occasion for a question that nobody has added is ignored. Thread-safe and non-blocking.
 */
public final class Reconcilers implements ConnectionListener {
  /** The number of peers without questions whose budgets are remembered. */
  private static final int UNUSED_MAX = 1_024;

  private final Host host;
  private final Scheduler scheduler;
  private final Timing timing;
  private final Map<PeerId, Reconciler> used = new HashMap<>();
  private final Map<PeerId, Reconciler> unused = new LruMap<>(UNUSED_MAX);

  /** Creates the reconcilers, which must listen to the host. */
  public Reconcilers(Host host, Scheduler scheduler) {
    this.host = host;
    this.scheduler = scheduler;
    // The peer ID as the seed suffices to spread the checks of many devices.
    var random = new Random(host.id().toString().hashCode());
    this.timing = new Timing(scheduler::vary, pause -> Backoff.of(pause).delay(0, random));
  }

  /**
   * Adds a question, unless the peer has it already, or it needs a connection that the peer lacks.
   * Returns whether it was added.
   *
   * @param asking asks the peer once, and repairs what it finds. It starts on a worker
   */
  public synchronized boolean add(
      PeerId peer, Question question, Supplier<CompletionStage<Answer>> asking) {
    if (has(peer, question) || (question.needsConnection() && !host.isConnected(peer))) {
      return false;
    }
    Reconciler reconciler = use(peer);
    Task.Job job = () -> asking.get().thenApply(answer -> reconciler.answered(question, answer));
    reconciler.put(
        question, scheduler.task(question.taskName, peer, Timing.backoff(question), job));
    return true;
  }

  /** Adds a question that is a step of a scope, and ends with it. Call it in that scope. */
  public synchronized void add(
      PeerId peer, Question question, TaskScope scope, Supplier<Answer> asking) {
    Reconciler reconciler = use(peer);
    reconciler.put(
        question,
        scope.task(Timing.backoff(question), () -> reconciler.answered(question, asking.get())));
  }

  private Reconciler use(PeerId peer) {
    return used.computeIfAbsent(
        peer,
        _ ->
            Objects.requireNonNullElseGet(
                unused.remove(peer), () -> new Reconciler(scheduler, timing)));
  }

  /** Ends some questions. A request that is underway completes. */
  public synchronized void remove(PeerId peer, Question... questions) {
    Reconciler reconciler = used.get(peer);
    if (reconciler != null) {
      Stream.of(questions).forEach(question -> reconciler.task(question).ifPresent(Task::close));
      if (reconciler.isUnused()) {
        used.remove(peer);
        unused.put(peer, reconciler);
      }
    }
  }

  @Override
  public void disconnected(Connection connection) {
    PeerId peer = connection.remotePeer();
    if (!host.isConnected(peer)) {
      remove(
          peer,
          Stream.of(Question.values()).filter(Question::needsConnection).toArray(Question[]::new));
    }
  }

  public void note(PeerId peer, Occasion occasion) {
    find(peer).ifPresent(it -> it.note(occasion));
  }

  public boolean has(PeerId peer, Question question) {
    return find(peer).flatMap(it -> it.task(question)).isPresent();
  }

  /** Returns whether a question is being asked, or is planned. */
  public boolean isOpen(PeerId peer, Question question) {
    return find(peer).flatMap(it -> it.task(question)).filter(task -> !task.isIdle()).isPresent();
  }

  /** Returns whether a check may still answer {@link Answer#BUSY}. */
  public boolean mayPostpone(PeerId peer) {
    return find(peer).filter(Reconciler::mayPostpone).isPresent();
  }

  /** Counts the cost of a check, which delays the next check. Call it before its answer. */
  public synchronized void charge(PeerId peer, Duration scanTime, long namedDocuments) {
    find(peer)
        .or(() -> Optional.ofNullable(unused.get(peer)))
        .ifPresent(it -> it.charge(scanTime, namedDocuments));
  }

  private synchronized Optional<Reconciler> find(PeerId peer) {
    return Optional.ofNullable(used.get(peer));
  }
}
