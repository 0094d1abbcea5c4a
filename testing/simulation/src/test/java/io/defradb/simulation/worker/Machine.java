package io.defradb.simulation.worker;

import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The surroundings of the connectors in one run: clock, threads, hub and broker. The world stands
 * still while a task works, so this clock is ahead of it by the time that tasks have waited.
 */
public final class Machine implements InstantSource, AutoCloseable {
  private static final Instant BEGIN = Instant.parse("2026-01-01T00:00:00Z");

  public final Broker broker = new Broker(this);
  final LockstepThreads threads = new LockstepThreads();
  final HubApi hub;
  String workerSettings = "";
  private final World world;
  private Duration waited = Duration.ZERO;

  /**
   * Creates the machine, and lets the {@link Platform} use it until it is closed.
   *
   * @param hub returns the node that has the source's address at the moment
   */
  public Machine(World world, Supplier<Member> hub) {
    this.world = world;
    this.hub = new HubApi(this, hub);
    Platform.use(this);
  }

  public Duration now() {
    return world.now().plus(waited);
  }

  @Override
  public Instant instant() {
    return BEGIN.plus(now());
  }

  public void spend(Duration time) {
    waited = waited.plus(time);
  }

  /** Waits for a condition. Nothing else runs while a task's own thread waits. */
  void await(Duration timeout, BooleanSupplier isOver) throws InterruptedException {
    Duration end = now().plus(timeout);
    if (threads.isBackground()) {
      threads.pauseUntil(() -> isOver.getAsBoolean() || now().compareTo(end) >= 0);
    } else {
      spend(timeout);
    }
  }

  @Override
  public void close() {
    Platform.use(null);
  }
}
