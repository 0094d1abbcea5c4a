package io.defradb.replication.replicator;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.Problem;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The background task that finds out when a peer begins to show documents that it has stored, for
 * example because it has got their key. It pushes their newest commits again, without the blocks
 * below them: a few documents at a time, and all of them once the first ones are shown.
 *
 * <p>While no such document is known, it asks the peer for them, with growing pauses. The peer can
 * have got commits in other ways than by a push, or have changed its schema.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failures are handled at the end of the chain
final class RecheckTask {
  private static final int FEW = 4;
  private static final int MANY = 256;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration PAUSE_MIN = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(20);
  private static final Duration PAUSE_IDLE = Duration.ofMinutes(10);

  private static final Duration PAUSE_IDLE_MAX = Duration.ofHours(3);

  private final PeerId peer;
  private final ReplicatorStore store;
  private final ReplicatorProblems problems;
  private final BatchReader reader;
  private final ReplicatorTask.Setting setting;

  /**
   * The last name of the previous round; empty at the start of a pass. Used by one round at a time.
   */
  private String last = "";

  private Duration pause = PAUSE_MIN;
  private EventLoop.@Nullable Timer timer;
  private State state = State.IDLE;

  /** The delay of the next request. On a new connection, the comparison of heads goes first. */
  private Duration requestDelay = PAUSE_IDLE;

  private enum State {
    /** The timer is set for the next request to the peer, if at all. */
    IDLE,
    /** A round is running or scheduled. */
    BUSY,
    /** Names were added since the running round began. */
    WOKEN,
    STOPPED
  }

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
    this.setting = setting;
  }

  /** Schedules a round and an early request, because the peer has connected. */
  synchronized void connected() {
    requestDelay = PAUSE_MAX;
    wake();
  }

  /** Schedules a round, unless one is running or scheduled. */
  synchronized void wake() {
    if (state == State.IDLE) {
      pause = PAUSE_MIN;
      awaitRound();
    } else if (state == State.BUSY) {
      state = State.WOKEN;
    }
  }

  synchronized void stop() {
    state = State.STOPPED;
    cancelTimer();
  }

  private synchronized boolean isStopped() {
    return state == State.STOPPED;
  }

  private synchronized void awaitRound() {
    if (state != State.STOPPED) {
      state = State.BUSY;
      cancelTimer();
      timer = setting.loop().schedule(pause, () -> begin(FEW));
      Duration longer = pause.multipliedBy(2);
      pause = longer.compareTo(PAUSE_MAX) < 0 ? longer : PAUSE_MAX;
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
    }
  }

  private void failed(RuntimeException failure) {
    awaitRound(); // the replicator's other tasks report the state of connection and store
  }

  private void begin(int max) {
    setting.onWorker(
        this::failed,
        () -> {
          List<String> names = problems.beginRecheck(last, max);
          List<String> round = names.isEmpty() ? problems.beginRecheck("", max) : names;
          if (round.isEmpty()) {
            idle();
          } else {
            last = round.get(round.size() - 1);
            reader.identify(setting, this::failed, () -> push(round));
          }
        });
  }

  private void push(List<String> names) {
    List<PushItem> items =
        reader.pending(names, Map.of()).stream().map(PushItem::headsOnly).toList();
    new BatchDelivery(setting.target(), peer, items, LIMIT, this::isStopped)
        .start()
        .thenAccept(result -> setting.onWorker(this::failed, () -> pushed(items, result)));
  }

  private void pushed(List<PushItem> items, BatchDelivery.Result result) {
    if (!isStopped() && !result.isUnreachable() && problems.endRecheck(items, result)) {
      begin(MANY);
    } else {
      awaitRound();
    }
  }

  private synchronized void idle() {
    if (state == State.WOKEN) {
      awaitRound();
    } else if (state == State.BUSY) {
      state = State.IDLE;
      awaitRequest();
    }
  }

  private synchronized void awaitRequest() {
    if (state == State.IDLE) {
      cancelTimer();
      timer =
          setting
              .loop()
              .schedule(requestDelay, () -> setting.onWorker(this::failed, this::request));
    }
  }

  private void request() {
    synchronized (this) {
      Duration longer = Collections.max(List.of(PAUSE_IDLE, requestDelay.multipliedBy(2)));
      requestDelay = Collections.min(List.of(longer, PAUSE_IDLE_MAX));
    }

    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (String id : store.find(peer).map(ReplicatorState::collectionIds).orElseGet(TreeSet::new)) {
      done =
          done.thenCompose(previous -> setting.target().unshown(peer, id))
              .thenAcceptAsync(reported -> suspect(id, reported), setting.workers());
    }
    done.whenComplete((all, failure) -> awaitRequest());
  }

  private void suspect(String collectionId, List<Problem> reported) {
    if (problems.suspect(collectionId, reported)) {
      wake();
    }
  }
}
