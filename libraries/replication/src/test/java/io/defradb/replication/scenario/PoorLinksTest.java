package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.account.Notice;
import io.defradb.document.DocId;
import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.ReplicatorTarget;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.replication.testing.PeerPair;
import io.defradb.replication.testing.PeerRole;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.replication.testing.SimulatedNode;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replication over links that are slow, break, or lead through a relay with limits. */
@Tag("long")
class PoorLinksTest {
  private static final String SDL = "type Photo { name: String data: String }";
  private static final int KIB = 1024;

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final SimulatedNode edge = node("edge");
  private final SimulatedNode hub = node("hub");

  private SimulatedNode node(String name) {
    var node =
        new SimulatedNode(
            network, name, SDL, ProtectedNotes.PROTECTION, List.of(), false, name.hashCode());
    node.setRetries(List.of(Duration.ofSeconds(30), Duration.ofMinutes(1), Duration.ofMinutes(32)));
    return node;
  }

  private void run(long seconds) {
    network.schedule().runFor(Duration.ofSeconds(seconds));
  }

  private void await(long seconds, BooleanSupplier isSo) {
    for (int second = 0; second < seconds && !isSo.getAsBoolean(); second++) {
      run(1);
    }
    assertThat(isSo.getAsBoolean()).as(() -> edge.replication().status().toString()).isTrue();
  }

  private void connectDirectly() {
    edge.start();
    hub.start();
    edge.replication().setReplicator(hub.asTarget(false));
    run(2);
  }

  /** Connects the nodes through a relay only. */
  private void connectByRelay() {
    SimulatedNode relay = node("relay");
    relay.setReach(new PeerReach.Settings(List.of(), true, false));
    hub.setReach(new PeerReach.Settings(List.of(relay.addresses()), false, false));
    edge.setReach(new PeerReach.Settings(List.of(), false, false));
    network.part("edge", "hub");
    List.of(relay, hub, edge).forEach(SimulatedNode::start);
    run(2);
    edge.replication()
        .setReplicator(new ReplicatorTarget(hub.replication().info(), List.of(), List.of(), false));
    run(2);
  }

  private DocId photo(String name, int bytes) {
    return edge.replica().create("Photo", json(name, bytes), EncryptionChoice.NONE);
  }

  private static String json(String name, int bytes) {
    return "{\"name\":\"" + name + "\",\"data\":\"" + name + "x".repeat(bytes) + "\"}";
  }

  private boolean hasArrived(DocId docId) {
    return hub.replica().log(0).stream().anyMatch(entry -> docId.equals(entry.docId()));
  }

  private PeerStatus status() {
    return edge.replication().status().get(0);
  }

  private void awaitEqual(long seconds) {
    await(seconds, () -> status().lag() == 0);
    assertThat(hub.replica().heads()).isEqualTo(edge.replica().heads());
    assertThat(status().lastFailure()).isNull();
  }

  @ParameterizedTest
  @CsvSource({"1, 600, 32000", "1, 300, 2000", "1, 6000, 200000", "60, 30, 8000", "40, 100, 32000"})
  void givenASlowLink_whenValuesArePushed_thenTheyCostAboutTheirSize(int count, int kib, int rate) {
    network.limitRate(rate);
    connectDirectly();
    for (int i = 0; i < count; i++) {
      photo("photo " + i, kib * KIB);
    }
    long bytes = (long) count * kib * KIB;

    awaitEqual(bytes * 6 / 5 / rate + 10);
    assertThat(network.sentBytes("edge")).isLessThan(bytes * 115 / 100);
  }

  @Test
  void givenASlowLinkAndPeersWithoutParts_whenAValueIsPushed_thenItCostsAboutItsSize() {
    network.limitRate(8000);
    connectDirectly();
    edge.host().removeHandler(SubDags.PARTS_PROTOCOL);
    run(1);
    photo("large", 300 * KIB);

    awaitEqual(60);
    run(60);
    assertThat(network.sentBytes("edge")).isLessThan(330 * KIB);
  }

  @Test
  void givenASlowLink_whenADocumentIsSynchronized_thenTheTimeoutFollowsItsProgress() {
    network.limitRate(8000);
    edge.start();
    hub.start();
    DocId large = photo("large", 300 * KIB);
    hub.host().connect(edge.addresses());
    run(5);

    var synced = hub.replication().sync("Photo", List.of(large.text()), Duration.ofSeconds(5));
    run(60);
    assertThat(synced.toCompletableFuture()).isCompleted();
    assertThat(hasArrived(large)).isTrue();
  }

  @Test
  void givenASlowLinkThatBreaksRegularly_whenAValueIsPushed_thenItsTransferIsResumed() {
    network.limitRate(16_000);
    connectDirectly();
    photo("large", 1000 * KIB);
    for (int i = 0; i < 8; i++) {
      run(10);
      network.cut("edge", "hub");
    }
    awaitEqual(5);
  }

  @ParameterizedTest
  @CsvSource({"1, 300, 0", "1, 3000, 0", "1, 600, 8000", "100, 20, 0", "40, 150, 0", "400, 1, 0"})
  void givenALimitedRelay_whenValuesArePushed_thenTheyPassInParts(int count, int kib, int rate) {
    network.limitRate(rate);
    connectByRelay();
    for (int i = 0; i < count; i++) {
      photo("photo " + i, kib * KIB);
    }

    awaitEqual(150);
    assertThat(network.sentBytes("edge")).isLessThan((long) count * (kib + 2) * KIB * 3 / 2);
  }

  @Test
  void givenALimitedRelay_whenALongHistoryWithLargeValuesIsPushed_thenItPasses() {
    connectByRelay();
    network.part("edge", "relay");
    DocId docId = photo("first", 10);
    for (int i = 0; i < 200; i++) {
      edge.replica()
          .update("Photo", docId, json("version " + i, i % 100 == 50 ? 200 * KIB : 2 * KIB));
    }
    network.join("edge", "relay");
    awaitEqual(60);
  }

  @Test
  void givenALargeValueOnItsWayThroughARelay_whenAnotherIsWritten_thenItDoesNotWait() {
    connectByRelay();
    DocId large = photo("large", 4000 * KIB);
    run(2);
    DocId small = photo("small", 10);

    await(10, () -> hasArrived(small));
    assertThat(hasArrived(large)).isFalse();
  }

  @Test
  void givenAValueThatCannotPassARelay_whenRetried_thenItPausesIsNamedAndBlocksNoOther() {
    connectByRelay();
    edge.host().removeHandler(SubDags.PARTS_PROTOCOL);
    run(1);
    DocId large = photo("large", 300 * KIB);
    run(60);
    assertThat(network.sentBytes("edge")).isLessThan(1_500_000);
    assertThat(status().problems())
        .extracting(Problem::cause, Problem::docId)
        .containsExactly(tuple(Notice.RELAY_LIMIT, large.text()));
    assertThat(status().lastFailure()).contains("128 KiB", large.text());

    DocId small = photo("small", 10);
    await(5, () -> hasArrived(small));
    await(30, () -> status().lag() == 1);
    long before = network.sentBytes("edge");
    run(600);
    assertThat(network.sentBytes("edge") - before).isLessThan(1_500_000);
  }

  @Test
  void givenADocumentThatThePeerRejects_whenConnectionsComeAndGo_thenItsBackoffStays() {
    connectDirectly();
    edge.replica().addSchema("type Scan { data: String }");
    edge.replication().setReplicator(hub.asTarget(false));
    edge.replica()
        .create("Scan", "{\"data\":\"" + "x".repeat(60 * KIB) + "\"}", EncryptionChoice.NONE);
    for (int i = 0; i < 40; i++) {
      run(3);
      network.cut("edge", "hub");
      run(1);
      hub.host().connect(edge.addresses());
    }
    assertThat(network.sentBytes("edge")).isLessThan(10 * 60 * KIB);

    network.limitRate(32_000);
    DocId slow = photo("slow", 300 * KIB);
    await(20, () -> status().lag() == 1 && hasArrived(slow));
  }

  @Test
  void givenAnotherPeerAtTheAddress_whenPushing_thenTheStatusNamesIt() {
    edge.start();
    hub.start();
    var wrong = new PeerInfo(node("gone").id().toString(), hub.asTarget(false).peer().addresses());
    edge.replication().setReplicator(new ReplicatorTarget(wrong, List.of(), List.of(), false));
    photo("small", 10);
    run(20);

    assertThat(status().problems()).extracting(Problem::cause).containsExactly(Notice.OTHER_PEER);
    assertThat(status().lastFailure()).contains(hub.id().toString(), "/memory/hub");
  }

  @Test
  void givenAReaderWithAWrongClock_whenProtectedNotesArePushed_thenTheyArriveOrTheClockIsNamed() {
    var setup =
        new PeerPair.Setup(
            PeerRole.READER, PeerPair.Kind.PROTECTED, SimulatedNode.Proof.SIGNED, false);
    var pair = new PeerPair(network, setup, EncryptionChoice.NONE);
    pair.peer.setClockOffset(Duration.ofDays(-7));
    pair.home.replication().setReplicator(pair.peer.asTarget(false));
    run(5);
    PeerStatus behind = pair.home.replication().status().get(0);
    assertThat(behind.problems()).extracting(Problem::cause).containsExactly(Notice.WRONG_CLOCK);
    assertThat(behind.lag()).isPositive();

    pair.peer.setClockOffset(Duration.ofDays(7));
    run(90);
    assertThat(pair.peer.replica().heads()).isEqualTo(pair.home.replica().heads());
    assertThat(pair.home.replication().status().get(0).lag()).isZero();
  }

  @Test
  void givenTwoNodesWithOnePeerKey_whenBothAreConnected_thenTheStatusNamesThemUntilOneLeaves() {
    connectDirectly();
    SimulatedNode clone = node("clone");
    clone.useKeyOf(hub);
    clone.start();
    clone.host().connect(edge.addresses());
    run(2);
    assertThat(status().problems()).extracting(Problem::cause).containsExactly(Notice.CLONED_PEER);
    assertThat(status().lastFailure()).contains("same peer key", "/memory/hub", "/memory/clone");
    assertThat(status().lag()).isPositive();

    clone.kill();
    run(2);
    assertThat(status().problems()).isEmpty();
  }

  @Test
  void givenASecondConnectionOrARestart_whenThePeerIsConnectedTwice_thenItIsNoClone() {
    connectDirectly();
    hub.host().connectAgain(edge.id(), MemoryNetwork.address("edge"), Duration.ofSeconds(5));
    run(2);
    assertThat(edge.host().connections(hub.id())).hasSize(2);
    assertThat(status().problems()).isEmpty();

    network.part("edge", "hub"); // its connections stay open, as after a power cut
    SimulatedNode restarted = node("restarted");
    restarted.useKeyOf(hub);
    restarted.start();
    restarted.host().connect(edge.addresses());
    run(2);
    assertThat(edge.host().connections(hub.id())).hasSize(3);
    assertThat(status().problems()).isEmpty();
  }
}
