package io.defradb.replication.service;

import io.defradb.crypto.PrivateKey;
import io.defradb.db.Database;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Host;
import io.defradb.replication.gate.PeerRules;
import io.defradb.schedule.Scheduler;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The resources that all replication services of one database share. Closing it stops the workers.
 *
 * @param workers run the tasks that read or write the store
 * @param key the private key of the peer ID
 */
record PeerContext(
    Host host,
    ExecutorService workers,
    ReplicationSettings settings,
    Supplier<PeerRules> rules,
    PrivateKey key,
    ServedDatabase served,
    InstantSource clock,
    RandomGenerator random,
    Scheduler scheduler)
    implements AutoCloseable {

  private static final Duration MAINTENANCE_PERIOD = Duration.ofSeconds(30);

  /** Runs a maintenance job now, and then periodically until the scheduler is closed. */
  void maintain(String name, Runnable job) {
    scheduler.periodic(name, MAINTENANCE_PERIOD, job).request();
  }

  Database database() {
    return served.database();
  }

  EventBus events() {
    return served.events();
  }

  @Override
  public void close() {
    workers.shutdown();
    try {
      workers.awaitTermination(10, TimeUnit.SECONDS);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
