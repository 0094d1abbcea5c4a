package io.defradb.replication.job.replicator;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.job.reconcile.Answer;
import io.defradb.replication.job.reconcile.Question;
import io.defradb.replication.protocol.push.PushLog;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Finds the rejected documents that a peer has received by another route. It asks for a few
 * documents at a time, and continues at once while it finds some. Thread-safe.
 */
final class RejectionWatch {
  private static final int PER_ROUND = 8;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final PeerId peer;
  private final ReplicatorProgress progress;
  private final BatchReader reader;
  private final ReplicatorTask.Setting setting;
  private final Consumer<Set<String>> onReceived;

  /** The last name of the previous round; empty at the start of a pass. */
  private String last = "";

  /**
   * Creates the watch. {@code onReceived} runs on a worker, with names whose heads the peer has.
   */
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

  boolean hasRejections() {
    return !progress.rejectedAfter("", 1).isEmpty();
  }

  /** Asks {@link Question#REJECTED}. */
  CompletionStage<Answer> ask() {
    return hasRejections()
        ? reader.identify(setting.scheduler()).thenCompose(known -> probe())
        : Answer.NOTHING.now();
  }

  private CompletionStage<Answer> probe() {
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
                .thenAccept(isApplied -> {
                  if (!isApplied) {
                    received.remove(item.name());
                  }
                });
      }
    }
    return done.thenApplyAsync(all -> probed(received), setting.scheduler());
  }

  private Answer probed(Set<String> received) {
    if (received.isEmpty()) {
      return Answer.OPEN;
    }
    onReceived.accept(new TreeSet<>(received));
    return last.isEmpty() ? Answer.OPEN : Answer.MORE;
  }
}
