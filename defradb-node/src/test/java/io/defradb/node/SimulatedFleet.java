package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.Plan;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** A fleet of simulated nodes, whose first hub is {@code hub-a}. All nodes sign their commits. */
final class SimulatedFleet {
  /** A type that every node has before it joins, and that no description names. */
  static final String LOCAL_SDL = "type Diary { text: String }";

  private static final Duration LIMIT = Duration.ofMinutes(20);

  final MemoryNetwork network;
  final SimulatedNode hub;
  private final long seed;
  private final boolean isForgetting;
  private int count;

  SimulatedFleet(long seed, String yaml) {
    this(seed, yaml, false);
  }

  /** {@code isForgetting} is true if the nodes enforce retention policies. */
  SimulatedFleet(long seed, String yaml, boolean isForgetting) {
    this.isForgetting = isForgetting;
    this.seed = seed;
    this.network = new MemoryNetwork(new Random(seed));
    this.hub = node("hub-a");
    hub.start();
    apply(hub, yaml);
  }

  /** Creates a node that can found or join a fleet, without starting it. */
  SimulatedNode node(String name) {
    var node =
        new SimulatedNode(
            network,
            name,
            LOCAL_SDL,
            ProtectedNotes.PROTECTION,
            List.of(),
            false,
            SimulatedNode.Proof.SIGNED,
            seed * 10_000 + count++);
    node.useFleet(null);
    if (isForgetting) {
      node.useRetention();
    }
    return node;
  }

  static Plan apply(SimulatedNode hub, String yaml) {
    return hub.fleet().apply(yaml, 0, Principal.NODE);
  }

  /** Returns a token for one member, which is valid for a day. */
  static String invite(SimulatedNode hub, String name, String role, Map<String, String> labels) {
    return hub.fleet()
        .invite(new Invitation.Request(name, role, labels, 1, Duration.ofDays(1)))
        .token();
  }

  /** Starts a node with a token, without waiting. */
  SimulatedNode start(String name, String token) {
    SimulatedNode node = node(name);
    node.useFleet(token);
    node.start();
    return node;
  }

  /** Starts a member, and waits until it has applied the description. */
  SimulatedNode join(String name, String role, Map<String, String> labels) {
    SimulatedNode node = start(name, invite(hub, name, role, labels));
    await(name + " has joined", () -> node.joined().isDone());
    node.joined().join();
    return node;
  }

  SimulatedNode joinHub(String name) {
    return join(name, "hub", Map.of());
  }

  /** Returns a member's status as a node knows it. */
  static Optional<MemberStatus> find(SimulatedNode viewer, String name) {
    return viewer.fleet().status().stream()
        .flatMap(status -> status.members().stream())
        .filter(member -> member.name().equals(name))
        .findFirst();
  }

  void awaitState(SimulatedNode viewer, String name, MemberStatus.State state) {
    boolean isReached =
        runUntil(() -> find(viewer, name).filter(member -> member.state() == state).isPresent());
    assertThat(isReached).as("%s is %s: %s", name, state, find(viewer, name)).isTrue();
  }

  void await(String description, BooleanSupplier isSo) {
    assertThat(runUntil(isSo)).as(description).isTrue();
  }

  /** Runs until a condition holds, which is checked at growing intervals of virtual time. */
  boolean runUntil(BooleanSupplier isSo) {
    for (long passed = 0; passed < LIMIT.toMillis(); passed += 100 + passed / 4) {
      if (isSo.getAsBoolean()) {
        return true;
      }
      run(Duration.ofMillis(100 + passed / 4));
    }
    return isSo.getAsBoolean();
  }

  void run(Duration time) {
    network.schedule().runFor(time);
  }
}
