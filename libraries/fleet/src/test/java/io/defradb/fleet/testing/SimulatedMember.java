package io.defradb.fleet.testing;

import io.defradb.crypto.PrivateKey;
import io.defradb.db.merge.DeferredChanges;
import io.defradb.db.merge.Replica;
import io.defradb.embedded.sync.SyncProblem;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.hub.FleetKeys;
import io.defradb.fleet.rollout.Rollout;
import io.defradb.fleet.service.FleetServices;
import io.defradb.fleet.service.LocalNode;
import io.defradb.identity.Identity;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.logging.TaskFailures;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.service.PeerServices;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.replication.testing.SimulatedProcess;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated node that can found or join a fleet. It signs its commits. */
public final class SimulatedMember extends SimulatedNode {
  private static final Duration MAINTENANCE_PAUSE = Duration.ofSeconds(1);

  private boolean isIgnoringRights;
  private @Nullable FleetKeys fleetKeys;
  private @Nullable String joinToken;
  private @Nullable FleetServices fleet;
  private CompletableFuture<Void> joined = new CompletableFuture<>();

  public SimulatedMember(MemoryNetwork network, String name, String sdl, long seed) {
    super(network, name, sdl, ProtectedNotes.PROTECTION, List.of(), false, Proof.SIGNED, seed);
  }

  @Override
  protected Supplier<PeerRules> createRules(Replica replica, PrivateKey key, Identity identity) {
    fleet =
        fleetKeys == null
            ? null
            : new FleetServices(
                replica.database(), new LocalNode(key, identity, true, fleetKeys, () -> -1));
    return fleet == null || isIgnoringRights
        ? super.createRules(replica, key, identity)
        : fleet::rules;
  }

  @Override
  protected void listen(PeerServices services, SimulatedProcess process) {
    if (fleet == null) {
      services.listen();
      return;
    }
    fleet.attach(services.links(), new Rollout(replica().database()));
    if (joinToken != null) {
      joined = fleet.join(joinToken).toCompletableFuture();
    }
    services.listen();
    fleet.start();
    maintain(process, new DeferredChanges(replica().database())::apply);
  }

  /**
   * Runs a task of the engine's maintenance, which a {@link Replica} lacks, until the process ends.
   * As there, a task that meets a full disk is repeated.
   */
  private static void maintain(SimulatedProcess process, Runnable task) {
    process.schedule(
        MAINTENANCE_PAUSE,
        () -> {
          try {
            task.run();
          } catch (DefraException failure) {
            if (failure.code() != ErrorCode.STORAGE_FULL) {
              throw failure;
            }
          }
          maintain(process, task);
        });
  }

  @Override
  public void stop() {
    if (fleet != null) {
      fleet.close();
    }
    super.stop();
  }

  @Override
  public void kill() {
    super.kill();
    fleet = null;
  }

  /** Lets the node found a fleet, or join with a token, from the next start on. */
  public void useFleet(@Nullable String token) {
    fleetKeys = fleetKeys == null ? FleetKeys.inMemory() : fleetKeys;
    joinToken = token;
  }

  /** Shows no certificate and checks none from the next start on, but keeps its keys and data. */
  public void leaveFleet() {
    fleetKeys = null;
    joinToken = null;
  }

  /** Sends and accepts everything from the next start on, whatever the description allows. */
  public void ignoreOwnRights() {
    isIgnoringRights = true;
  }

  /** Returns the bytes that this member has sent and received since its start. */
  public long exchangedBytes() {
    return host().traffic().sentBytes() + host().traffic().receivedBytes();
  }

  public Fleet fleet() {
    return Objects.requireNonNull(fleet, "the node runs in no fleet").fleet(Duration.ZERO);
  }

  /** Returns the problems that the sync of an embedded database would show. */
  public List<SyncProblem> syncProblems() {
    return Objects.requireNonNull(fleet).progress().problems(fleet.flows().status());
  }

  /** Returns the result of the last start's {@link FleetServices#join}. */
  public CompletableFuture<Void> joined() {
    return joined;
  }

  /** Ends the reports and flows, as if they hung, and keeps the connections. */
  public void stopFleet() {
    Objects.requireNonNull(fleet).close();
  }

  /** See {@link FleetServices#watch}. */
  public void watch(TaskFailures failures) {
    Objects.requireNonNull(fleet).watch(failures);
  }
}
