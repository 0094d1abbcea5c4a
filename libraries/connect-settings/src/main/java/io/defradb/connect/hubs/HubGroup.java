package io.defradb.connect.hubs;

import io.defradb.connect.settings.NodeConnectionConfig;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The hubs of a connector. Once it is started, it probes each hub on a thread of its own, so that a
 * frozen one delays nothing else. Safe for use by many threads; must be closed if it was started.
 */
public final class HubGroup implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HubGroup.class);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration CHECK_EVERY = Duration.ofSeconds(10);

  /** The time for which replicators may be missing, as they are while a hub joins a fleet. */
  private static final Duration FAULT_PATIENCE = Duration.ofMinutes(1);

  private static final Duration STOP_WAIT = Duration.ofSeconds(5);

  /** Work that is repeated for two hubs that respond and replicate to each other. */
  public interface PairTask {
    /** Does one step, and returns whether more work is waiting. */
    boolean step() throws InterruptedException;
  }

  private final List<Hub> hubs;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile @Nullable String fault;

  /** Creates the group without a request. */
  public HubGroup(NodeConnectionConfig connection) {
    this.hubs = connection.urls().stream().map(url -> new Hub(connection, url)).toList();
  }

  /** Returns all hubs, in the configured order. */
  public List<Hub> all() {
    return hubs;
  }

  /** Returns the hubs whose last probe has succeeded. */
  public List<Hub> responding() {
    return hubs.stream().filter(Hub::isResponding).toList();
  }

  /**
   * Probes all hubs now, and returns those that respond.
   *
   * @throws DefraException UNAVAILABLE if none does
   */
  public List<Hub> probeAll() throws InterruptedException {
    for (Hub hub : hubs) {
      hub.probe();
    }
    return requireResponding();
  }

  /**
   * Returns the hubs that respond, after each was probed at least once.
   *
   * @throws DefraException UNAVAILABLE if none does
   */
  public List<Hub> requireResponding() throws InterruptedException {
    for (Hub hub : hubs) {
      if (!hub.isProbed()) {
        hub.probe();
      }
    }
    List<Hub> responding = responding();
    if (responding.isEmpty()) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "no hub responds: " + hubs.stream().map(Hub::failure).collect(Collectors.joining("; ")));
    }
    return responding;
  }

  /** Returns whether a hub is lost, and another one responds. */
  public boolean isReplaceable(Hub hub) {
    return hub.isLost() && !responding().isEmpty();
  }

  /**
   * Returns why the hubs do not replicate to each other, if that has lasted; {@code null} = none.
   */
  public @Nullable String fault() {
    return fault;
  }

  /** Starts to probe the hubs. {@code name} is part of the names of threads. */
  public void start(String name) {
    for (Hub hub : hubs) {
      repeat(
          name,
          () -> {
            hub.probe();
            return false;
          });
    }
  }

  /**
   * Starts a task for each ordered pair of hubs.
   *
   * @param collections that the hubs must replicate to each other
   */
  public void startPairs(
      String name, Collection<String> collections, BiFunction<Hub, Hub, PairTask> tasks) {
    for (Hub from : hubs) {
      hubs.stream()
          .filter(to -> !to.equals(from))
          .forEach(to ->
              repeat(name, new CheckedPair(List.of(from, to), collections, tasks.apply(from, to))));
    }
  }

  private void repeat(String name, PairTask task) {
    var thread = new Thread(() -> run(task), "defradb-hubs-" + name + "-" + threads.size());
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private static void run(PairTask task) {
    long failures = 0;
    try {
      while (true) {
        boolean hasMore = false;
        try {
          hasMore = task.step();
          failures = 0;
        } catch (RuntimeException e) {
          if (Long.bitCount(++failures) == 1) { // increasingly rarely
            LOG.warn("Comparing two hubs failed ({} times in a row): {}", failures, e.toString());
          }
        }
        Thread.sleep(hasMore ? 0 : PAUSE.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs a task only while its hubs respond and replicate to each other. */
  private final class CheckedPair implements PairTask {
    private final List<Hub> pair;
    private final Collection<String> collections;
    private final PairTask task;
    private long checkAt = System.nanoTime();
    private @Nullable Long faultySince;

    CheckedPair(List<Hub> pair, Collection<String> collections, PairTask task) {
      this.pair = pair;
      this.collections = List.copyOf(collections);
      this.task = task;
    }

    @Override
    public boolean step() throws InterruptedException {
      if (!pair.stream().allMatch(Hub::isResponding)) {
        faultySince = null;
        return false;
      }
      return isReplicating() && task.step();
    }

    private boolean isReplicating() throws InterruptedException {
      long now = System.nanoTime();
      if (now - checkAt < 0) {
        return true;
      }
      String found = ReplicationCheck.fault(pair, collections);
      Long since = faultySince;
      if (found == null) {
        faultySince = null;
        checkAt = now + CHECK_EVERY.toNanos();
      } else if (since == null) {
        LOG.warn("The hubs cannot replace each other: {}", found);
        faultySince = now;
      } else if (now - since > FAULT_PATIENCE.toNanos()) {
        fault = "The hubs cannot replace each other: " + found;
      }
      return found == null;
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        thread.join(STOP_WAIT.toMillis());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
