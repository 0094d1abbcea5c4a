package io.defradb.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.testing.CommitLedger;
import io.defradb.replication.testing.RetentionNodes;
import io.defradb.replication.testing.SimulatedDisk;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Simulates devices that evict documents and cut histories around a hub, which is their keeper.
 * Documents are erased, nodes are killed, separated for a long time and restored from older copies,
 * disks fill up, and old commits arrive again. The seed determines everything.
 */
final class ForgettingSimulation {
  private static final String METER = "Meter";
  private static final String SDL =
      "type Meter { name: String @index state: Int total: Int @crdt(type: pncounter) load: Float @crdt(type: pncounter) }";
  private static final int NAMES = 5;
  private static final int SETTLE_SECONDS = 1_800;

  private final Random random;
  private final MemoryNetwork network;
  private final SimulatedNode hub;

  /**
   * Whether the hub cuts histories, too. No device can then fetch a document again, so none evicts
   * or is restored.
   */
  private final boolean isHubCutting;

  /** A node that has every commit: the hub, or else a node behind it. */
  private final SimulatedNode judge;

  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<SimulatedNode> devices = new ArrayList<>();
  private final CommitLedger ledger = new CommitLedger();
  private final List<DocId> documents = new ArrayList<>();
  private final Map<Cid, SimulatedNode> acknowledged = new LinkedHashMap<>();
  private final Map<SimulatedNode, SimulatedDisk.Copy> copies = new HashMap<>();
  private final List<PushLog> oldCommits = new ArrayList<>();
  private final List<Runnable> repairs = new ArrayList<>();

  private final ErasureLedger erasures = new ErasureLedger(METER);
  private int count;

  ForgettingSimulation(long seed) {
    random = new Random(seed);
    network = new MemoryNetwork(new Random(seed + 1));
    hub = add(List.of(), seed);
    isHubCutting = seed % 5 == 0;
    judge = isHubCutting ? add(List.of(), seed) : hub;
    if (isHubCutting) {
      hub.replication().setReplicator(judge.asTarget(false));
      hub.retention().set(METER, RetentionNodes.afterKafka(null, 0, 2));
      nodes.remove(judge);
    }
    for (long i = 2 + seed % 2; i > 0; i--) {
      devices.add(add(List.of(hub.addresses()), seed));
    }
    for (SimulatedNode device : devices) {
      device.replication().setReplicator(hub.asTarget(false));
      switch (isHubCutting ? 1 : random.nextInt(4)) {
        case 0 -> device.replication().collections().add(List.of(METER));
        case 1, 2 -> hub.replication().setReplicator(device.asTarget(false));
        default -> {} // it only sends
      }
      setPolicy(device);
      hub.erasures().trust(device.id().toString());
    }
    if (random.nextInt(3) == 0) {
      devices.get(0).replication().setReplicator(devices.get(1).asTarget(false));
    }
    write(devices.get(0), () -> create(devices.get(0)));
  }

  private SimulatedNode add(List<PeerAddresses> peers, long seed) {
    var node =
        new SimulatedNode(
            network,
            "n" + count,
            SDL,
            null,
            peers,
            false,
            SimulatedNode.Proof.NONE,
            seed * 10 + count++);
    node.useRetention();
    node.start();
    nodes.add(node);
    return node;
  }

  private void setPolicy(SimulatedNode device) {
    int rules = isHubCutting ? 2 : random.nextInt(4);
    Duration age = rules < 2 ? Duration.ofSeconds(1 + random.nextInt(10)) : null;
    device
        .retention()
        .set(
            METER,
            new RetentionPolicy(
                age,
                "",
                0,
                rules > 0 ? 1 + random.nextInt(3) : 0,
                null,
                List.of(hub.id().toString()),
                0,
                "",
                Set.of()));
  }

  void step() {
    SimulatedNode node = any(nodes);
    if (node.isRunning()) {
      write(node, () -> act(node));
    }
    if (isHubCutting && hub.isRunning()) {
      write(hub, () -> RetentionNodes.deliver(hub, METER));
    }
    run(random.nextInt(900));
    nodes.stream().filter(SimulatedNode::isRunning).forEach(this::checkCounters);
    nodes.stream().filter(SimulatedNode::isRunning).forEach(erasures::follow);
  }

  /** Lets less time pass than retention leaves an entry in the log. */
  private void run(long millis) {
    network.schedule().runFor(Duration.ofMillis(millis));
    nodes.stream().filter(SimulatedNode::isRunning).forEach(ledger::follow);
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private void act(SimulatedNode node) {
    DocId docId = random.nextBoolean() ? documents.get(0) : any(documents);
    switch (random.nextInt(32)) {
      case 0, 1, 2 -> create(node);
      case 3 -> node.replica().delete(METER, documents.get(documents.size() - 1));
      case 4 -> {
        node.kill();
        later(5, () -> start(node));
      }
      case 5, 6 -> isolate(node);
      case 7 -> {
        node.disk().setFull(true);
        later(3, () -> node.disk().setFull(false));
      }
      case 8, 9 ->
          node.replica().tips().keySet().forEach(tip -> oldCommits.add(node.pushLog(tip, METER)));
      case 10, 11, 12 -> repeat(node);
      case 13, 14 -> node.replication().sync(METER, List.of(docId.text()), Duration.ofSeconds(5));
      case 15, 16 -> copyOrRestore(any(devices));
      case 17 -> devices.stream().filter(node::equals).forEach(this::setPolicy);
      case 18 -> network.delay(Duration.ZERO, Duration.ofMillis(1 + random.nextInt(300)));
      case 19 -> erase(node, any(documents));
      default -> IntStream.rangeClosed(0, random.nextInt(5)).forEach(i -> change(node, docId));
    }
  }

  private void write(SimulatedNode node, Runnable action) {
    try {
      action.run();
    } catch (DefraException rejected) {
      assertThat(rejected.code())
          .as("%s", rejected)
          .isIn(
              ErrorCode.STORAGE_FULL,
              ErrorCode.DOCUMENT_EXISTS,
              ErrorCode.DOCUMENT_NOT_FOUND,
              ErrorCode.DOCUMENT_DELETED,
              ErrorCode.DOCUMENT_EVICTED,
              ErrorCode.DOCUMENT_ERASED);
    }
    if (node.isRunning()) {
      ledger.follow(node).forEach(commit -> acknowledged.put(commit, node));
    }
  }

  private void create(SimulatedNode node) {
    DocId docId =
        node.replica()
            .create(
                METER,
                "{\"name\":\"m"
                    + random.nextInt(NAMES)
                    + (random.nextBoolean() ? "\"}" : "\",\"state\":null}"),
                EncryptionChoice.NONE);
    if (!documents.contains(docId)) {
      documents.add(docId);
    }
  }

  /** The first document has the longest history, so it is erased rarely. */
  private void erase(SimulatedNode node, DocId docId) {
    if (!docId.equals(documents.get(0)) || random.nextInt(4) == 0) {
      erasures.order(node, docId);
    }
  }

  /** Few values of the register make concurrent commits share their field blocks. */
  private void change(SimulatedNode node, DocId docId) {
    long amount = 1 + random.nextInt(1_000);
    String state = random.nextInt(3) == 0 ? ",\"state\":" + random.nextInt(2) : "";
    String load = random.nextInt(10) == 0 ? ",\"load\":" + amount / 8.0 : "";
    node.replica().update(METER, docId, "{\"total\":" + amount + state + load + "}");
    Cid commit = ledger.follow(node).get(0);
    ledger.addIncrement(commit, amount);
    acknowledged.put(commit, node);
  }

  private void repeat(SimulatedNode node) {
    SimulatedNode to = any(devices);
    if (!oldCommits.isEmpty() && to != node) {
      node.repeat(any(oldCommits), to.id());
    }
  }

  /** A restore loses the device's writes that the hub lacks. */
  private void copyOrRestore(SimulatedNode device) {
    if (isHubCutting || !copies.containsKey(device)) {
      copies.put(device, device.disk().copy());
    } else if (device.isRunning()) {
      acknowledged
          .entrySet()
          .removeIf(
              write -> write.getValue() == device && !ledger.events(hub).contains(write.getKey()));
      erasures.restart(device, hub);
      device.kill();
      device.disk().restore(copies.remove(device));
      ledger.restart(device);
      later(2, () -> start(device));
    }
  }

  private void isolate(SimulatedNode node) {
    List<SimulatedNode> others = nodes.stream().filter(other -> other != node).toList();
    others.forEach(other -> network.part(node.name(), other.name()));
    later(
        node == hub ? 4 : 30,
        () -> others.forEach(other -> network.join(node.name(), other.name())));
  }

  private void start(SimulatedNode node) {
    node.disk().setFull(false);
    node.start();
    ledger.follow(node);
  }

  private void later(int secondsMax, Runnable repair) {
    repairs.add(repair);
    network
        .schedule()
        .schedule(
            Duration.ofMillis(random.nextInt(1_000 * secondsMax)),
            () -> {
              if (repairs.remove(repair)) {
                repair.run();
              }
            });
  }

  /** At every moment, a counter is the sum of the increments below its document's heads. */
  private void checkCounters(SimulatedNode node) {
    try (Transaction transaction = node.replica().database().begin(true)) {
      CollectionVersion meters = transaction.catalog().requireByName(METER);
      for (DocId docId : documents) {
        transaction
            .documents(Principal.NODE)
            .get(meters, docId, true)
            .ifPresent(
                document -> {
                  long total =
                      document.value(meters.indexOf("total")) instanceof Value.Int number
                          ? number.value()
                          : 0;
                  assertThat(total)
                      .as("%s on %s", docId, node.name())
                      .isEqualTo(
                          ledger.sum(transaction.commits().compositeHeads(docId).orElseThrow()));
                });
      }
    }
  }

  /**
   * Ends all failures, and checks that the hub has every write and that every device can have the
   * hub's documents.
   */
  void settleAndCheck() {
    nodes.stream().filter(SimulatedNode::isRunning).forEach(SimulatedNode::assertIntact);
    while (!repairs.isEmpty()) {
      repairs.remove(0).run();
    }
    network.delay(Duration.ofMillis(1), Duration.ofMillis(3));
    await(() -> nodes.stream().allMatch(SimulatedNode::isCaughtUp));
    List<SimulatedNode> all = new ArrayList<>(nodes);
    all.add(judge);
    await(
        () -> {
          if (isHubCutting) { // an order is complete only after the connector has read it
            RetentionNodes.deliver(hub, METER);
          }
          return erasures.isSettled(hub, all);
        });
    Set<DocId> erased = erasures.check(hub, all);
    acknowledged.keySet().removeIf(commit -> erased.contains(ledger.docId(commit)));
    assertThat(ledger.events(hub)).as("acknowledged commits").containsAll(acknowledged.keySet());
    devices.forEach(device -> device.retention().set(METER, null));
    for (SimulatedNode device : devices) {
      var sync = new AtomicReference<>(CompletableFuture.completedFuture(0L));
      await(
          () -> {
            sync.updateAndGet(
                last -> last.isDone() ? device.replication().syncMatching(METER, "{}") : last);
            return device.replica().heads().equals(judge.replica().heads());
          });
      assertThat(device.replica().state()).as(device.name()).isEqualTo(judge.replica().state());
    }
    nodes.forEach(this::checkCounters);
  }

  private void await(BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      if (i == 2 * SETTLE_SECONDS) {
        throw new AssertionError(
            "the nodes do not settle: "
                + nodes.stream()
                    .map(node -> node.replication().status() + " " + node.replica().tips().keySet())
                    .toList());
      }
      run(500);
    }
  }

  int countOrders() {
    return hub.erasures().list("", Integer.MAX_VALUE).size();
  }

  /** Returns a figure of retention, summed over the devices. */
  long total(Figure figure) {
    return devices.stream()
        .mapToLong(device -> RetentionNodes.records(device, METER, records -> records.get(figure)))
        .sum();
  }
}
