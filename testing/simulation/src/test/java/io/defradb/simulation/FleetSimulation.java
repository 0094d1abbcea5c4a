package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a fleet in which devices write, move documents and join, and hubs revoke and roll out
 * descriptions, while nodes are killed and separated. In half of the runs, one hub fails for good.
 * The seed determines everything.
 */
final class FleetSimulation {
  private static final List<String> SITES = List.of("north", "south");
  private static final int DEVICES_MAX = 5;
  private static final int ROLLOUTS_MAX = 4;
  private static final int PAUSE_MILLIS_MAX = 1500;
  private static final String READING = "Reading";

  private final Random random;
  private final SimulatedFleet fleet;
  private final List<SimulatedMember> hubs = new ArrayList<>();
  private final List<Device> devices = new ArrayList<>();
  private final Set<SimulatedMember> revoked = new HashSet<>();
  private final List<Write> writes = new ArrayList<>();
  private final List<Runnable> repairs = new ArrayList<>();

  /** The hub that will fail for good. It issues no invitations or revocations, and never writes. */
  private final @Nullable SimulatedMember doomed;

  private int rollouts;
  private boolean isHubLost;

  private record Device(SimulatedMember node, String site) {}

  /** An acknowledged commit, and what it has added to the document's counter. */
  private record Write(SimulatedMember author, DocId docId, Cid cid, int increment) {}

  FleetSimulation(long seed) {
    random = new Random(seed);
    fleet = new SimulatedFleet(seed, yaml(0));
    hubs.add(fleet.hub);
    hubs.add(fleet.joinHub("hub-b"));
    doomed = random.nextBoolean() ? hubs.get(random.nextInt(2)) : null;
    for (int i = 0; i < 2; i++) {
      String site = SITES.get(random.nextInt(SITES.size()));
      devices.add(new Device(fleet.join("d" + i, "", Map.of("site", site)), site));
    }
    fleet.run(Duration.ofSeconds(1));
  }

  /** Returns the file after some rollouts. Each adds a field, and the second adds an index. */
  private static String yaml(int rollouts) {
    String fields =
        IntStream.rangeClosed(1, rollouts)
            .mapToObj(n -> " f" + n + ": Int")
            .collect(Collectors.joining());
    return """
    name: plants
    hubs: [{name: hub-a}, {name: hub-b}]
    schema: |
      type Reading { site: String %s serial: Int count: Int @crdt(type: pncounter)%s }
    flows:
      - collection: Reading
        direction: both
        filter: site = ${label.site}
    """
        .formatted(rollouts >= 2 ? "@index" : "", fields);
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private List<SimulatedMember> nodes() {
    List<SimulatedMember> nodes = new ArrayList<>(hubs);
    devices.forEach(device -> nodes.add(device.node));
    return nodes;
  }

  /** Returns the number of the description that a node has applied; 0 if it is not running. */
  private static long applied(SimulatedMember node) {
    return node.isRunning()
        ? SimulatedFleet.find(node, node.name()).map(self -> self.report().description()).orElse(0L)
        : 0;
  }

  void step() {
    SimulatedMember hub = any(hubs);
    boolean isUsable = hub.isRunning() && !hub.equals(doomed);
    switch (random.nextInt(20)) {
      case 0 -> killForAWhile(any(nodes()));
      case 1 -> killForAWhile(hub);
      case 2, 3 -> partition(hub, any(nodes()));
      case 4 -> fleet.network.cut(hub.name(), any(devices).node.name());
      case 5 -> loseHub();
      case 6 -> rollOut(hub);
      case 7 -> {
        if (isUsable) {
          invite(hub);
        }
      }
      case 8 -> {
        if (isUsable && revoked.isEmpty()) {
          revoke(hub, any(devices).node);
        }
      }
      case 9 -> {
        if (isUsable) {
          write(hub, any(SITES));
        }
      }
      case 10, 11 -> repair();
      default -> {
        Device device = any(devices);
        write(device.node, device.site);
      }
    }
    fleet.run(Duration.ofMillis(random.nextInt(random.nextBoolean() ? 20 : PAUSE_MILLIS_MAX)));
  }

  private void killForAWhile(SimulatedMember node) {
    if (node.isRunning()) {
      node.kill();
      repairs.add(
          () -> {
            if (nodes().contains(node)) {
              node.start();
            }
          });
    }
  }

  private void partition(SimulatedMember one, SimulatedMember other) {
    if (!one.equals(other)) {
      fleet.network.part(one.name(), other.name());
      repairs.add(() -> fleet.network.join(one.name(), other.name()));
    }
  }

  private void repair() {
    if (!repairs.isEmpty()) {
      repairs.remove(random.nextInt(repairs.size())).run();
    }
  }

  private void loseHub() {
    if (doomed != null && !isHubLost) {
      isHubLost = true;
      hubs.remove(doomed);
      if (doomed.isRunning()) {
        doomed.kill();
      }
    }
  }

  /** Rolls out a change, as an operator does: at a hub that has the last description. */
  private void rollOut(SimulatedMember hub) {
    if (rollouts < ROLLOUTS_MAX && applied(hub) == rollouts + 1) {
      SimulatedFleet.apply(hub, yaml(++rollouts));
    }
  }

  private void invite(SimulatedMember hub) {
    if (devices.size() < DEVICES_MAX) {
      String name = "d" + devices.size();
      String site = any(SITES);
      String token = SimulatedFleet.invite(hub, name, "", Map.of("site", site));
      devices.add(new Device(fleet.start(name, token), site));
    }
  }

  /** Keeps the commits if a hub is lost: devices may hold commits that only that hub accepted. */
  private void revoke(SimulatedMember hub, SimulatedMember device) {
    if (SimulatedFleet.find(hub, device.name()).isPresent()) {
      hub.fleet().revoke(device.name(), doomed != null, Confirmation.GIVEN);
      revoked.add(device);
    }
  }

  private void write(SimulatedMember node, String site) {
    long description = applied(node);
    if (description == 0) {
      return;
    }
    int increment = 1 + random.nextInt(1000);
    String fields =
        "\"count\":" + increment + (description > 1 ? ",\"f" + (description - 1) + "\":1" : "");
    List<DocId> known =
        readings(node, site).stream()
            .map(reading -> reading.get("_docID").asText())
            .sorted()
            .map(DocId::new)
            .toList();
    DocId docId;
    if (known.isEmpty() || random.nextInt(3) == 0) {
      String json = "{\"site\":\"%s\",\"serial\":%d,%s}".formatted(site, writes.size(), fields);
      docId = node.replica().create(READING, json, EncryptionChoice.NONE);
    } else {
      docId = any(known);
      String move = random.nextInt(3) == 0 ? ",\"site\":\"" + any(SITES) + "\"" : "";
      node.replica().update(READING, docId, "{" + fields + move + "}");
    }
    try (Transaction transaction = node.replica().database().begin(true)) {
      Cid cid = transaction.commits().heads(docId).orElseThrow().composite().get(0);
      writes.add(new Write(node, docId, cid, increment));
    }
  }

  private static boolean has(SimulatedMember node, Cid cid) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      return transaction.merger().isApplied(cid);
    }
  }

  /** Ends all failures but the loss of a hub, waits until the fleet is quiet, and checks it. */
  void settleAndCheck() {
    loseHub();
    repairs.forEach(Runnable::run);
    fleet.runUntil(() -> firstViolation().isEmpty());
    assertThat(firstViolation()).isEmpty();

    int accepted = writes.size();
    devices.stream()
        .filter(device -> revoked.contains(device.node))
        .forEach(device -> write(device.node, device.site));
    fleet.run(Duration.ofSeconds(20));
    assertThat(firstViolation()).isEmpty();
    for (Write write : writes.subList(accepted, writes.size())) {
      assertThat(nodes()).filteredOn(node -> has(node, write.cid)).containsOnly(write.author);
    }
    nodes().stream().filter(node -> applied(node) > 0).forEach(this::checkCounters);
  }

  private Optional<String> firstViolation() {
    SimulatedMember first = hubs.get(0);
    for (SimulatedMember hub : hubs) {
      for (Write write : writes) {
        if (!revoked.contains(write.author) && !has(hub, write.cid)) {
          return Optional.of(hub.name() + " lacks a commit of " + write.author.name() + statuses());
        }
      }
      for (SimulatedMember node : nodes()) {
        MemberStatus.State wanted = finalState(node);
        if (SimulatedFleet.find(hub, node.name()).filter(it -> it.state() == wanted).isEmpty()) {
          return Optional.of(node.name() + " is not " + wanted + " at " + hub.name() + statuses());
        }
      }
      if (!readings(hub).equals(readings(first))) {
        return Optional.of("the hubs differ");
      }
    }
    for (Device device : devices) {
      Set<JsonNode> wanted = readings(first, device.site);
      if (!revoked.contains(device.node) && !readings(device.node, device.site).equals(wanted)) {
        return Optional.of(
            device.node.name() + " has " + readings(device.node) + ", not " + wanted);
      }
    }
    return Optional.empty();
  }

  /** A hub is failing while it cannot replicate to the other hub of its group. */
  private MemberStatus.State finalState(SimulatedMember node) {
    if (revoked.contains(node)) {
      return MemberStatus.State.REVOKED;
    }
    return isHubLost && hubs.contains(node) ? MemberStatus.State.FAILING : MemberStatus.State.OK;
  }

  private String statuses() {
    return nodes().stream()
        .map(node -> "\n" + SimulatedFleet.find(node, node.name()))
        .collect(Collectors.joining());
  }

  private static Set<JsonNode> readings(SimulatedMember node) {
    return node.replica().state().getOrDefault(READING, Set.of());
  }

  private static Set<JsonNode> readings(SimulatedMember node, String site) {
    return readings(node).stream()
        .filter(reading -> reading.get("site").asText().equals(site))
        .collect(Collectors.toSet());
  }

  /** Checks that each counter is the sum of the commits that the node has, each counted once. */
  private void checkCounters(SimulatedMember node) {
    for (JsonNode reading : readings(node)) {
      long sum =
          writes.stream()
              .filter(write -> write.docId.text().equals(reading.get("_docID").asText()))
              .filter(write -> has(node, write.cid))
              .mapToLong(Write::increment)
              .sum();
      assertThat(reading.get("count").asLong()).as("counter at %s", node.name()).isEqualTo(sum);
    }
  }

  /** Returns a text that is equal for equal runs. */
  String fingerprint() {
    return fleet.network.schedule().nanoTime() + " " + hubs.get(0).replica().tips();
  }
}
