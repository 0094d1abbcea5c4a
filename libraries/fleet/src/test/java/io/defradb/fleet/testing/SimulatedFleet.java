package io.defradb.fleet.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.Plan;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** A fleet of simulated nodes, whose first hub is {@code hub-a}. All nodes sign their commits. */
public final class SimulatedFleet {
  /** A type that every node has before it joins, and that no description names. */
  public static final String LOCAL_SDL = "type Diary { text: String }";

  private static final Duration LIMIT = Duration.ofMinutes(20);

  public final MemoryNetwork network;
  public final SimulatedMember hub;
  private final long seed;
  private final boolean isForgetting;
  private int count;

  public SimulatedFleet(long seed, String yaml) {
    this(seed, yaml, false);
  }

  /** {@code isForgetting} is true if the nodes enforce retention policies. */
  public SimulatedFleet(long seed, String yaml, boolean isForgetting) {
    this.isForgetting = isForgetting;
    this.seed = seed;
    this.network = new MemoryNetwork(new Random(seed));
    this.hub = node("hub-a");
    hub.start();
    apply(hub, yaml);
  }

  /** Creates a node that can found or join a fleet, without starting it. */
  public SimulatedMember node(String name) {
    var node = new SimulatedMember(network, name, LOCAL_SDL, seed * 10_000 + count++);
    node.useFleet(null);
    if (isForgetting) {
      node.useRetention();
    }
    return node;
  }

  /** Applies a file, also if that strands writes. */
  public static Plan apply(SimulatedMember hub, String yaml) {
    return hub.fleet().apply(yaml, 0, Principal.NODE, Confirmation.GIVEN);
  }

  /** Returns a token for one member, which is valid for a day. */
  public static String invite(
      SimulatedMember hub, String name, String role, Map<String, String> labels) {
    return hub.fleet()
        .invite(
            new Invitation.Request(name, role, labels, 1, Duration.ofDays(1), ""),
            Confirmation.REQUIRED_IF_KNOWN)
        .token();
  }

  /** Starts a node with a token, without waiting. */
  public SimulatedMember start(String name, String token) {
    SimulatedMember node = node(name);
    node.useFleet(token);
    node.start();
    return node;
  }

  /** Starts a member, and waits until it has applied the description. */
  public SimulatedMember join(String name, String role, Map<String, String> labels) {
    SimulatedMember node = start(name, invite(hub, name, role, labels));
    await(name + " has joined", () -> node.joined().isDone());
    node.joined().join();
    return node;
  }

  /**
   * Revokes a device with its commits kept, and starts an empty node under its name, without
   * waiting. The network knows the new node by another name.
   */
  public SimulatedMember replace(SimulatedMember at, SimulatedMember device) {
    MemberStatus old =
        at.fleet().status().orElseThrow().members().stream()
            .filter(it -> it.peerId().equals(device.id().toString()))
            .findFirst()
            .orElseThrow();
    if (device.isRunning()) {
      device.kill();
    }
    at.fleet().revoke(old.peerId(), true, Confirmation.GIVEN);
    return start(old.name() + "-" + count, invite(at, old.name(), old.role(), old.labels()));
  }

  public SimulatedMember joinHub(String name) {
    return join(name, "hub", Map.of());
  }

  /** Returns a member's status as a node knows it. */
  public static Optional<MemberStatus> find(SimulatedMember viewer, String name) {
    return viewer.fleet().status().stream()
        .flatMap(status -> status.members().stream())
        .filter(member -> member.name().equals(name))
        .findFirst();
  }

  public void awaitState(SimulatedMember viewer, String name, MemberStatus.State state) {
    boolean isReached =
        runUntil(() -> find(viewer, name).filter(member -> member.state() == state).isPresent());
    assertThat(isReached).as("%s is %s: %s", name, state, find(viewer, name)).isTrue();
  }

  public void await(String description, BooleanSupplier isSo) {
    assertThat(runUntil(isSo)).as(description).isTrue();
  }

  /** Runs until a condition holds, which is checked at growing intervals of virtual time. */
  public boolean runUntil(BooleanSupplier isSo) {
    for (long passed = 0; passed < LIMIT.toMillis(); passed += 100 + passed / 4) {
      if (isSo.getAsBoolean()) {
        return true;
      }
      run(Duration.ofMillis(100 + passed / 4));
    }
    return isSo.getAsBoolean();
  }

  public void run(Duration time) {
    network.schedule().runFor(time);
  }
}
