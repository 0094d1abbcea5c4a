package io.defradb.replication.testing;

import io.defradb.db.erasure.Erasures;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedState;
import io.defradb.db.merge.Replica;
import io.defradb.db.order.OrderMaintainer;
import io.defradb.db.retention.Retention;
import io.defradb.db.retention.reclaim.Reclaimer;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.replication.service.ServedDatabase;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Random;

/** Runs the background work of a {@link SimulatedNode} on its simulated clock. */
public final class SimulatedRetention implements Retention.Worker {
  public final Feed feed;
  public final Retention retention;
  public final Erasures erasures;
  public final ServedDatabase served;
  private final OrderMaintainer orders;
  private final Reclaimer reclaimer;
  private final SimulatedProcess process;
  private long rounds;

  public SimulatedRetention(
      SimulatedProcess process, Replica replica, InstantSource clock, Random random) {
    this.process = process;
    StoreDatabase database = replica.storeDatabase();
    orders =
        new OrderMaintainer(database, replica.store(), database.orders().limits(), this::check);
    orders.serve(database.orders(), orders::update);
    feed = new Feed(database, FeedState.open(replica.store(), "", random), replica.events(), clock);
    retention =
        new Retention(database, replica.store(), feed, clock, JsonFilters::parse, orders, this);
    reclaimer = new Reclaimer(database, replica.store(), feed, orders, this::check);
    erasures = new Erasures(database, feed, reclaimer, JsonFilters::parse, clock);
    this.served = new ServedDatabase(database, replica.events(), retention, erasures, feed.id());
  }

  /** Starts the rounds of retention, reclaiming and erasure. */
  public void scheduleRound() {
    process.schedule(
        Duration.ofSeconds(1).dividedBy(Retention.ROUNDS_PER_SECOND),
        () -> {
          scheduleRound();
          retention.round();
          if (++rounds % Retention.ROUNDS_PER_SECOND == 0) {
            reclaim();
          }
        });
  }

  private void reclaim() {
    try {
      reclaimer.run();
      erasures.advance();
      orders.update();
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) {
        throw failure;
      }
    }
  }

  @Override
  public void wake() {
    process
        .workers()
        .execute(() -> {
          if (retention.step()) {
            wake();
          }
        });
  }

  @Override
  public void check() {}
}
