package io.defradb.replication.job.replicator;

import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.PushFailures;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.Receipt;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Pushes one batch of documents' commits to a peer: all at once if the peer takes batches, and the
 * rest one by one, several concurrently. It reports which documents the peer did not acknowledge.
 * Stops early if the peer is unreachable. Guarded by itself.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are part of the result
final class BatchDelivery {
  private static final int AT_ONCE = 32;

  /**
   * Number of short pushes that the push of a long history counts as, because of its load on the
   * peer.
   */
  private static final int LONG_WEIGHT = 12;

  /**
   * Time within which a peer with a long history should have requested the parts of its newest
   * commit, and again have merged it. The second constant is added for each commit.
   */
  private static final Duration TRIAL = Duration.ofSeconds(1);

  private static final Duration TRIAL_EACH_COMMIT = Duration.ofMillis(10);

  /** Peers accept at most a hundred concurrent calls. */
  private static final int STAGES_AT_ONCE = 64;

  /** Number of running pushes up to which a delivery can end without them. */
  private static final int LEFT_RUNNING_MAX = 8;

  private final PushTarget target;
  private final PeerId peer;
  private final Duration limit;
  private final BooleanSupplier isStopped;
  private final Queue<Progress> waiting = new ArrayDeque<>();
  private final Set<String> unfinished = new HashSet<>();
  private final Set<String> failed = new HashSet<>();
  private final Set<String> rejected = new HashSet<>();
  private final Map<String, List<Problem>> problems = new HashMap<>();
  private final CompletableFuture<Result> result = new CompletableFuture<>();
  private int underWay;
  private int weight;
  private int stages;
  private boolean isUnreachable;
  private boolean isCancelled;
  private @Nullable Throwable failure;

  /** One of the pushes that deliver an item. */
  private record Item(
      Progress progress, PushLog log, Set<Cid> last, Duration limit, int weight, boolean isPush) {
    boolean isStage() {
      return weight == 0;
    }

    /** Returns whether the commit comes with its parts, so that the peer may need nothing else. */
    boolean isBundled() {
      return isPush
          && weight == 1
          && progress.stages.isEmpty()
          && (!log.below().isEmpty() || log.parts().isEmpty());
    }
  }

  /** The remaining pushes of one item: first all stages at once, then the logs in turn. */
  private static final class Progress {
    private final String name;
    private final Queue<Item> stages = new ArrayDeque<>();
    private final Queue<Item> logs = new ArrayDeque<>();
    private int openStages;

    Progress(PushItem pushItem, Duration limit) {
      name = pushItem.name();
      Duration each = limit.compareTo(pushItem.timeoutMin()) > 0 ? limit : pushItem.timeoutMin();
      for (PushItem.Stage stage : pushItem.stages()) {
        stages.add(new Item(this, stage.log(), stage.last(), HistoryStages.LIMIT, 0, false));
      }
      int weight = pushItem.isLong() ? LONG_WEIGHT : 1;
      for (PushLog log : pushItem.logs()) {
        if (pushItem.isLong()) {
          Duration trial = TRIAL.plus(TRIAL_EACH_COMMIT.multipliedBy(pushItem.height()));
          logs.add(new Item(this, log, Set.of(), trial, weight, false));
        }
        logs.add(new Item(this, log, Set.of(), each, weight, true));
      }
    }
  }

  /**
   * The result of a delivery.
   *
   * @param failed names of the items that were not acknowledged, including the unfinished ones
   * @param unfinished names of the items that were not tried, or whose pushes are still running
   * @param isUnreachable whether the peer was unreachable or busy, so that the rest was not tried
   * @param failure the first failure, {@code null} = none
   * @param rejected names of the items with changes that the peer rejects permanently
   * @param problems the failures and the peer's reports, by the name of their item
   */
  record Result(
      Set<String> failed,
      Set<String> unfinished,
      boolean isUnreachable,
      @Nullable Throwable failure,
      Set<String> rejected,
      Map<String, List<Problem>> problems) {
    /** Returns whether the connection broke during the pushes, possibly because of one of them. */
    boolean isInterrupted() {
      return isUnreachable
          && failure instanceof DefraException known
          && (known.code() == ErrorCode.PEER_CLOSED || known.code() == ErrorCode.STREAM_RESET);
    }
  }

  /**
   * Creates a delivery of some items.
   *
   * @param limit timeout of a push with a short history
   * @param isStopped returns true when no further push may start; running ones complete
   */
  BatchDelivery(
      PushTarget target,
      PeerId peer,
      List<PushItem> items,
      Duration limit,
      BooleanSupplier isStopped) {
    this.target = target;
    this.peer = peer;
    this.limit = limit;
    this.isStopped = isStopped;
    for (PushItem pushItem : items) {
      if (!pushItem.logs().isEmpty()) {
        waiting.add(new Progress(pushItem, limit));
        unfinished.add(pushItem.name());
      }
    }
  }

  CompletableFuture<Result> start() {
    return start(CompletableFuture.completedFuture(null));
  }

  /**
   * Starts the delivery. Call it on a worker.
   *
   * @param previous single pushes wait for it, because a peer accepts only so many at a time
   */
  CompletableFuture<Result> start(CompletableFuture<?> previous) {
    List<Item> items = new ArrayList<>();
    if (target.takesBatches(peer) && !isStopped.getAsBoolean()) {
      waiting.forEach(next -> next.logs.stream().filter(Item::isBundled).forEach(items::add));
    }
    List<CompletionStage<Receipt>> receipts =
        items.isEmpty()
            ? List.of()
            : target.pushAll(peer, items.stream().map(Item::log).toList(), limit);
    List<CompletableFuture<?>> awaited = new ArrayList<>(List.of(previous));
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      awaited.add(
          receipts
              .get(i)
              .whenComplete((receipt, thrown) -> received(item, receipt, thrown))
              .toCompletableFuture());
    }
    CompletableFuture.allOf(awaited.toArray(CompletableFuture[]::new))
        .whenComplete((done, thrown) -> {
          synchronized (this) {
            waiting.removeIf(next -> next.logs.isEmpty());
          }
          fill();
        });
    return result;
  }

  /** Handles the result of a commit in a batch. One that was not stored is pushed alone later. */
  private synchronized void received(
      Item item, @Nullable Receipt receipt, @Nullable Throwable thrown) {
    Progress progress = item.progress();
    if (!progress.logs.removeIf(next -> next.log().cid().equals(item.log().cid()))) {
      return; // another head of the document has failed
    }
    if (receipt == null) {
      noteFailure(item, Causes.of(Objects.requireNonNull(thrown)));
    } else if (receipt.status() == Receipt.Status.STORED) {
      note(item, receipt.problems());
    } else {
      PushLog log =
          receipt.status() == Receipt.Status.INCOMPLETE ? item.log().headOnly() : item.log();
      progress.logs.add(new Item(progress, log, item.last(), item.limit(), item.weight(), true));
    }
    if (progress.logs.isEmpty()) {
      unfinished.remove(progress.name);
    }
  }

  /** Starts no further push. */
  synchronized void cancel() {
    isCancelled = true;
  }

  /**
   * Ends the delivery if only a few pushes are left, so that later documents do not wait for large
   * ones. These pushes continue, but their results are ignored. Returns whether it has ended.
   */
  synchronized boolean leaveSlowPushes() {
    if (waiting.isEmpty() && underWay <= LEFT_RUNNING_MAX) {
      end();
    }
    return result.isDone();
  }

  /** Guarded by this. */
  private void end() {
    Set<String> unacknowledged = new HashSet<>(failed);
    unacknowledged.addAll(unfinished);
    rejected.removeAll(unacknowledged);
    Map<String, List<Problem>> found = new HashMap<>();
    problems.forEach((name, ofItem) -> found.put(name, List.copyOf(ofItem)));
    result.complete(
        new Result(
            unacknowledged,
            Set.copyOf(unfinished),
            isUnreachable,
            failure,
            Set.copyOf(rejected),
            found));
  }

  private void fill() {
    while (true) {
      Item next;
      synchronized (this) {
        if (isStopped.getAsBoolean() || isUnreachable || isCancelled || result.isDone()) {
          waiting.clear();
        }
        if (underWay == 0 && waiting.isEmpty()) {
          end();
          return;
        }
        if (weight >= AT_ONCE || stages >= STAGES_AT_ONCE || waiting.isEmpty()) {
          return;
        }
        next = next(waiting.element());
        underWay++;
        weight += next.weight();
      }
      push(next).whenComplete((done, thrown) -> ended(next, thrown));
    }
  }

  private CompletionStage<Void> push(Item item) {
    if (item.isStage()) {
      return target.stage(peer, item.log(), item.last(), item.limit());
    }
    return item.isPush()
        ? target.push(peer, item.log(), item.limit()).thenAccept(found -> note(item, found))
        : target.merge(peer, item.log(), item.limit());
  }

  /**
   * Returns the next push of the first waiting item, which stays first until all its stages were
   * sent.
   */
  private Item next(Progress progress) {
    Item stage = progress.stages.poll();
    if (stage != null) {
      progress.openStages++;
      stages++;
    }
    if (progress.stages.isEmpty()) {
      waiting.remove();
    }
    return stage == null ? progress.logs.remove() : stage;
  }

  private synchronized void note(Item item, List<Problem> found) {
    if (!found.isEmpty()) {
      problems.computeIfAbsent(item.progress().name, name -> new ArrayList<>()).addAll(found);
    }
  }

  private void ended(Item item, @Nullable Throwable thrown) {
    synchronized (this) {
      underWay--;
      weight -= item.weight();
      Progress progress = item.progress();
      if (item.isStage()) {
        stages--;
        progress.openStages--;
      }
      if (thrown == null && !item.isStage() && !item.isPush()) {
        progress.logs.remove(); // the peer has it already
      }
      if (thrown != null && item.isPush()) {
        noteFailure(item, Causes.of(thrown));
      }
      if (progress.stages.isEmpty() && progress.openStages == 0 && !progress.logs.isEmpty()) {
        waiting.add(progress);
      } else if (progress.logs.isEmpty()) {
        unfinished.remove(progress.name);
      }
    }
    fill();
  }

  /** Guarded by this. */
  private void noteFailure(Item item, Throwable cause) {
    Progress progress = item.progress();
    note(item, List.of(PushFailures.ofCommit(cause)));
    if (cause instanceof DefraException known && known.code() == ErrorCode.FORBIDDEN) {
      rejected.add(progress.name); // the peer may accept its other heads
    } else {
      failure = failure == null ? cause : failure;
      isUnreachable |= isOfConnection(cause);
      failed.add(progress.name);
      progress.logs.clear();
    }
  }

  /**
   * Returns whether a failure concerns the whole connection. A timeout does not, because it may be
   * caused by the long history of one document.
   */
  private static boolean isOfConnection(Throwable cause) {
    return cause instanceof DefraException known
        && (known.code() == ErrorCode.PEER_UNREACHABLE
            || known.code() == ErrorCode.PEER_CLOSED
            || known.code() == ErrorCode.STREAM_RESET
            || known.code() == ErrorCode.BUSY
            || known.code() == ErrorCode.PROTOCOL_NOT_SPOKEN);
  }
}
