package io.defradb.simulation.world;

import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The nodes of one run on their simulated network and clock. */
public final class World {
  private static final Duration WAIT_MAX =
      Duration.ofSeconds(Long.getLong("system.patience", 1_200));

  public final MemoryNetwork network;
  public final Trace trace;
  public final Setup setup = new Setup();
  public final Ledger ledger = new Ledger();
  public final Applications applications = new Applications(this);
  public final Operator operator = new Operator(this);
  public final Accidents accidents = new Accidents(this::now);
  final long seed;
  private final List<Member> members = new ArrayList<>();
  private final List<Runnable> repairs = new ArrayList<>();

  /** Creates a world without nodes. */
  public World(long seed) {
    this.seed = seed;
    network = new MemoryNetwork(new Random(seed));
    trace = new Trace(network.schedule());
  }

  /** Starts the hubs and the first devices of the setup. */
  public void populate() {
    var dice = new Dice(seed, "members");
    int devices = 2 + dice.below(2);
    if (setup.isFleet) {
      operator.found(devices, dice);
    } else {
      new Replicators(this, dice).connect(devices);
    }
  }

  Member add(String name, SimulatedNode node, boolean isHub, String site) {
    var member = new Member(this, name, node, isHub, site);
    members.add(member);
    return member;
  }

  long nextNodeSeed() {
    return seed * 1_000 + members.size();
  }

  /** Returns all members that were ever installed. */
  public Stream<Member> members() {
    return List.copyOf(members).stream();
  }

  /** Returns the running members, including revoked ones. */
  public Stream<Member> running() {
    return members().filter(Member::isRunning);
  }

  public Stream<Member> active() {
    return members().filter(Member::isActive);
  }

  /** Returns the active hubs. */
  public Stream<Member> hubs() {
    return active().filter(member -> member.isHub);
  }

  /** Returns the active devices. */
  public Stream<Member> devices() {
    return active().filter(member -> !member.isHub);
  }

  public Stream<Member> runningHubs() {
    return hubs().filter(Member::isRunning);
  }

  public Duration now() {
    return Duration.ofNanos(network.schedule().nanoTime());
  }

  public void run(Duration time) {
    network.schedule().runFor(time);
  }

  /** Runs until a condition holds, which is checked at growing intervals, or for 20 minutes. */
  public boolean runUntil(BooleanSupplier isSo) {
    for (long passed = 0; passed < WAIT_MAX.toMillis(); passed += 200 + passed / 4) {
      if (isSo.getAsBoolean()) {
        return true;
      }
      run(Duration.ofMillis(200 + passed / 4));
    }
    return isSo.getAsBoolean();
  }

  /** Runs until a request has ended, and returns it. */
  public <T> CompletableFuture<T> await(CompletionStage<T> request) {
    CompletableFuture<T> future = request.toCompletableFuture();
    if (!runUntil(future::isDone)) {
      throw new Violation("a request never ends", "it was made by " + trace.actor());
    }
    return future;
  }

  /** Ends a fault after some time, or at {@link #heal}. */
  public void repairAfter(Duration time, String note, Runnable action) {
    String actor = trace.actor();
    Runnable repair =
        () ->
            trace.as(
                actor,
                () -> {
                  trace.note("%s", note);
                  action.run();
                });
    repairs.add(repair);
    network
        .schedule()
        .schedule(
            time,
            () -> {
              if (repairs.remove(repair)) {
                repair.run();
              }
            });
  }

  public void startAfter(Duration time, Member member) {
    repairAfter(time, member + " starts", member::start);
  }

  /** Ends all faults that can end. */
  public void heal() {
    while (!repairs.isEmpty()) {
      repairs.remove(0).run();
    }
  }
}
