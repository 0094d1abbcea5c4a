package io.defradb.replication.replicator;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.replication.pushlog.PushLog;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The background task that finds the rejected documents that a peer has received by another route.
 * It asks for a few documents at a time, with backoff, and continues at once while it finds some.
 * Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a request that fails counts as a missing commit
final class RejectionWatch {
  private static final int PER_ROUND = 8;
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration PAUSE_MIN = Duration.ofSeconds(2);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(5);

  private final PeerId peer;
  private final ReplicatorProgress progress;
  private final BatchReader reader;
  private final ReplicatorTask.Setting setting;
  private final Consumer<Set<String>> onReceived;

  /** The last name of the previous round; empty at the start of a pass. */
  private volatile String last = "";

  private Duration pause = PAUSE_MIN;

  /** The timer of the scheduled or running round; {@code null} while nothing is rejected. */
  private EventLoop.@Nullable Timer timer;

  private boolean isStopped;

  /** Creates the task. {@code onReceived} runs on a worker, with names whose heads the peer has. */
  RejectionWatch(
      PeerId peer,
      ReplicatorProgress progress,
      BatchReader reader,
      ReplicatorTask.Setting setting,
      Consumer<Set<String>> onReceived) {
    this.peer = peer;
    this.progress = progress;
    this.reader = reader;
    this.setting = setting;
    this.onReceived = onReceived;
  }

  /** Schedules a round if documents are rejected, unless one is running or scheduled. */
  synchronized void wake() {
    if (timer == null) {
      pause = PAUSE_MIN;
      awaitRound();
    }
  }

  synchronized void stop() {
    isStopped = true;
    if (timer != null) {
      timer.cancel();
    }
  }

  private synchronized boolean isStopped() {
    return isStopped;
  }

  private synchronized void awaitRound() {
    timer = null;
    if (!isStopped && !progress.rejectedAfter("", 1).isEmpty()) {
      timer = setting.loop().schedule(pause, () -> setting.onWorker(this::failed, this::begin));
      pause = Collections.min(List.of(pause.multipliedBy(3).dividedBy(2), PAUSE_MAX));
    }
  }

  private void failed(RuntimeException failure) {
    awaitRound(); // the replicator's other tasks report the state of connection and store
  }

  private void begin() {
    reader.identify(setting, this::failed, this::probe);
  }

  private void probe() {
    List<String> names = progress.rejectedAfter(last, PER_ROUND + 1);
    last = names.size() > PER_ROUND ? names.get(PER_ROUND - 1) : "";
    Set<String> received = ConcurrentHashMap.newKeySet();
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (PushItem item : reader.pending(names.stream().limit(PER_ROUND).toList(), Map.of())) {
      if (!item.logs().isEmpty()) {
        received.add(item.name());
      }
      for (PushLog head : item.headsOnly().logs()) {
        done =
            done.thenCompose(previous -> setting.target().hasApplied(peer, head, LIMIT))
                .thenAccept(
                    isApplied -> {
                      if (!isApplied) {
                        received.remove(item.name());
                      }
                    });
      }
    }
    done.whenComplete((all, failure) -> setting.onWorker(this::failed, () -> end(received)));
  }

  private void end(Set<String> received) {
    if (!received.isEmpty() && !isStopped()) {
      onReceived.accept(new TreeSet<>(received));
      if (!last.isEmpty()) {
        begin();
        return;
      }
    }
    awaitRound();
  }
}
