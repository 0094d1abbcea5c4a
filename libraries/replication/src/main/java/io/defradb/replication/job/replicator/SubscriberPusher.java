package io.defradb.replication.job.replicator;

import io.defradb.db.Database;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.retry.Backoff;
import io.defradb.schedule.RetryTimer;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Pushes commits by gRPC to connected peers that subscribe to them, and retries with backoff. It
 * works like the retries of a replicator's pending documents. A failed push is repeated until the
 * peer acknowledges it, disconnects or no longer subscribes. Nothing is stored. Thread-safe and
 * non-blocking.
 */
public final class SubscriberPusher implements ConnectionListener, AutoCloseable {
  /** The delay combines several commits of a document into one call. */
  private static final RetryTask.Pace PACE =
      new RetryTask.Pace(Duration.ofMillis(10), Duration.ofSeconds(30));

  /** Delays between attempts while a connected peer accepts no calls; the last one repeats. */
  private static final List<Duration> PEER_PAUSES =
      List.of(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(30));

  /** Delays before the failed push of a document is repeated; the last one repeats. */
  private static final Backoff DOCUMENTS =
      Backoff.intervals(
          List.of(
              Duration.ofSeconds(5),
              Duration.ofSeconds(15),
              Duration.ofMinutes(1),
              Duration.ofMinutes(5)));

  private final Database database;
  private final Host host;
  private final ReplicatorTask.Setting setting;
  private final PeerSubscriptions peerSubscriptions;
  private final Map<QueueKey, SubscriberQueue> queues = new ConcurrentHashMap<>();
  private volatile boolean isClosed;

  /** Separates long histories, which take a peer long, so that other pushes need not wait. */
  private record QueueKey(PeerId peer, boolean isLong) {}

  /** Knows the subscriptions of connected peers. */
  @FunctionalInterface
  public interface PeerSubscriptions {
    /** Returns to which of the given collections and documents a peer subscribes. */
    CompletionStage<Set<String>> subscriptions(PeerId peer, Collection<String> ids);
  }

  public SubscriberPusher(
      Database database,
      Host host,
      PushTarget target,
      PeerSubscriptions peerSubscriptions,
      Scheduler scheduler,
      InstantSource clock) {
    this.database = database;
    this.host = host;
    this.peerSubscriptions = peerSubscriptions;
    this.setting = new ReplicatorTask.Setting(target, scheduler, clock, PEER_PAUSES);
    host.listen(this);
  }

  /**
   * Schedules a push of the current state of the document or collection that {@code log} belongs
   * to. Completes when the peer has acknowledged it. Fails with BUSY if too many pushes to the peer
   * are pending. Remains incomplete if the push is given up.
   */
  public CompletableFuture<Void> push(PeerId peer, PushLog log) {
    if (isClosed) {
      return new CompletableFuture<>();
    }
    PendingPush former = null;
    if (log.isLong()) {
      SubscriberQueue before = queues.get(new QueueKey(peer, false));
      former = before == null ? null : before.remove(log.chain());
    }
    return queues
        .computeIfAbsent(new QueueKey(peer, log.isLong()), key -> new SubscriberQueue(key.peer()))
        .add(log.chain(), former == null ? newPush(log) : former);
  }

  private PendingPush newPush(PushLog log) {
    return new PendingPush(
        log.collectionId(),
        new RetryTimer(setting.scheduler(), DOCUMENTS),
        new CompletableFuture<>());
  }

  /** A document or collection whose newest heads the peer has not acknowledged. */
  private record PendingPush(
      String collectionId, RetryTimer retries, CompletableFuture<Void> acknowledged) {
    boolean isPostponed() {
      return !retries.left().isZero();
    }
  }

  /** One subscriber and its pending documents. */
  private final class SubscriberQueue implements RetryQueue {
    private static final int NAMES_MAX = 8192;

    private final PeerId peer;

    /** Guarded by this. */
    private final NavigableMap<String, PendingPush> pushes = new TreeMap<>();

    private final RetryTask retryTask;

    SubscriberQueue(PeerId peer) {
      this.peer = peer;
      var reader = new BatchReader(database, host.id(), peer, setting.target());
      retryTask = new RetryTask(peer, this, reader, setting, PACE);
    }

    /** Adds a push, unless one of the same name is postponed, which will include the change. */
    CompletableFuture<Void> add(String name, PendingPush added) {
      synchronized (this) {
        PendingPush known = pushes.get(name);
        if (known != null && known.isPostponed()) {
          return known.acknowledged;
        }
        if (known == null && pushes.size() >= NAMES_MAX) {
          return CompletableFuture.failedFuture(
              new DefraException(
                  ErrorCode.BUSY, "too many pushes to the peer are pending", "Max", NAMES_MAX));
        }
      }
      List<PendingPush> noted = new ArrayList<>();
      retryTask.addFailed(Set.of(name), () -> noted.add(note(name, added)));
      return noted.getFirst().acknowledged;
    }

    private synchronized PendingPush note(String name, PendingPush added) {
      return pushes.computeIfAbsent(name, _ -> added);
    }

    synchronized @Nullable PendingPush remove(String name) {
      return pushes.remove(name);
    }

    @Override
    public synchronized List<String> pending(String last, int max) {
      return pushes.tailMap(last, false).entrySet().stream()
          .filter(push -> !push.getValue().isPostponed())
          .limit(max)
          .map(Map.Entry::getKey)
          .toList();
    }

    @Override
    public synchronized @Nullable Duration postponed() {
      return pushes.values().stream()
          .filter(push -> push.retries.hasFailed())
          .map(push -> push.retries.left())
          .min(Duration::compareTo)
          .orElse(null);
    }

    @Override
    public void acknowledged(List<PushItem> items, Set<String> acknowledged, boolean isAll) {
      List<PendingPush> ended = new ArrayList<>();
      synchronized (this) {
        for (String name : acknowledged) {
          PendingPush push = pushes.remove(name);
          if (push != null) {
            ended.add(push);
          }
        }
      }
      ended.forEach(push -> push.acknowledged.complete(null));
    }

    @Override
    public void failed(Set<String> failed, @Nullable Throwable failure) {
      for (String name : failed) {
        postpone(name).ifPresent(push -> removeUnlessSubscribed(name, push.collectionId));
      }
    }

    private synchronized Optional<PendingPush> postpone(String name) {
      Optional<PendingPush> push = Optional.ofNullable(pushes.get(name));
      push.ifPresent(found -> found.retries.backOff());
      return push;
    }

    private void removeUnlessSubscribed(String name, String collectionId) {
      var _ =
          peerSubscriptions
              .subscriptions(peer, List.of(name, collectionId)) // equal for a collection itself
              .thenAccept(found -> {
                if (found.isEmpty()) {
                  remove(name);
                }
              });
    }

    @Override
    public void unreachable(@Nullable Throwable failure) {
      forgetIfDisconnected(peer);
    }
  }

  @Override
  public void disconnected(Connection connection) {
    forgetIfDisconnected(connection.remotePeer());
  }

  private void forgetIfDisconnected(PeerId peer) {
    if (!host.isConnected(peer)) {
      forget(key -> key.peer().equals(peer));
    }
  }

  private void forget(Predicate<QueueKey> isOver) {
    queues.forEach((key, queue) -> {
      if (isOver.test(key) && queues.remove(key, queue)) {
        queue.retryTask.stop();
      }
    });
  }

  @Override
  public void close() {
    isClosed = true;
    forget(key -> true);
  }
}
