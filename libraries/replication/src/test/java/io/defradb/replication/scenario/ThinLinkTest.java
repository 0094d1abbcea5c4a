package io.defradb.replication.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.DocumentHeads;
import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.replication.gate.changes.PullPage;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.protocol.batch.BatchServer;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.protocol.subdag.SubDags;
import io.defradb.replication.testing.MeteredNode;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the bytes, round trips, priorities and rate limits of a link with a simulated clock. */
@Tag("slow")
class ThinLinkTest {
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);

  /** The TCP/IP headers of a packet with timestamps, and of its acknowledgement. */
  private static final int HEADER_BYTES = 2 * 52;

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final MeteredNode device = new MeteredNode(network, "device");
  private final MeteredNode hub = new MeteredNode(network, "hub");

  private void connect() {
    network.delay(ROUND_TRIP.dividedBy(2), ROUND_TRIP.dividedBy(2));
    device.host.connect(hub.addresses());
    runFor(Duration.ofSeconds(5));
  }

  private void replicate() {
    connect();
    device.replicateTo(hub);
    runFor(Duration.ofSeconds(1));
  }

  private void runFor(Duration span) {
    network.schedule().runFor(span);
  }

  /** Returns the time until a condition holds, in steps of 50 ms. */
  private Duration await(BooleanSupplier condition) {
    Duration step = Duration.ofMillis(50);
    for (int steps = 0; steps < 20_000; steps++) {
      if (condition.getAsBoolean()) {
        return step.multipliedBy(steps);
      }
      runFor(step);
    }
    throw new AssertionError("the condition never held");
  }

  private long bytes() {
    return network.sentBytes("device") + network.sentBytes("hub");
  }

  private long bytesOf(Runnable change) {
    long before = bytes();
    change.run();
    await(device::isCaughtUp);
    assertThat(hub.replica.heads()).isEqualTo(device.replica.heads());
    return bytes() - before;
  }

  @Test
  void givenABacklog_whenItIsPushed_thenADocumentTakesLessThan300BytesAndAllTakeFewRoundTrips() {
    device.create("Reading", 1_500);
    connect();
    long begin = network.schedule().nanoTime();

    assertThat(bytesOf(() -> device.replicateTo(hub)) / 1_500).isLessThan(180);
    assertThat(Duration.ofNanos(network.schedule().nanoTime() - begin))
        .isLessThan(ROUND_TRIP.multipliedBy(3));
    assertThat(device.host.traffic().sentBytes()).isEqualTo(network.sentBytes("device"));
    assertThat(device.host.traffic().receivedBytes()).isEqualTo(network.sentBytes("hub"));
  }

  @Test
  void givenAnOpenLink_whenOneDocumentIsCreatedOrUpdated_thenItTakesLessThan300Bytes() {
    replicate();
    DocId docId = device.create("Reading");
    await(device::isCaughtUp);

    assertThat(bytesOf(() -> device.create("Reading"))).isLessThan(300);
    assertThat(bytesOf(() -> device.replica.update("Reading", docId, "{\"age\":7}")))
        .isLessThan(300);
  }

  @Test
  void givenAQuietLink_whenThePeerGetsACommitWithoutAnnouncingIt_thenASubscriberStillFetchesIt() {
    hub.services.replication().collections().add(List.of("Alarm"));
    connect();
    runFor(Duration.ofMinutes(20));
    var other = new MeteredNode(network, "other");
    other.create("Alarm");
    Cid tip = other.replica.tips().keySet().iterator().next();

    device.replica.merge("Alarm", tip, other.replica.below(tip));

    assertThat(await(() -> hub.count("Alarm") == 1)).isLessThan(Duration.ofSeconds(70));
  }

  /** Follows the log of the hub, and fetches what it lists. */
  private void pull(Bytes position) {
    List<CollectionVersion> all = List.of(device.collection("Reading"), device.collection("Alarm"));
    var selections =
        all.stream().map(it -> new PullRequest.Selection(it.collectionId(), "{}")).toList();
    new PullClient(device.host.connections(hub.host.id()).get(0))
        .changes(new PullRequest.Changes(selections, position, Duration.ofMinutes(1)))
        .thenAccept(page ->
            fetch(all.get(0), page.parts().get(0))
                .thenCompose(done -> fetch(all.get(1), page.parts().get(1)))
                .thenRun(() -> pull(page.position())));
  }

  private CompletionStage<?> fetch(CollectionVersion collection, PullPage.Part part) {
    List<DocumentHeads> heads =
        part.matching().stream()
            .map(it ->
                new DocumentHeads(
                    it.docId().text(), it.heads().stream().map(Cid::toString).toList(), List.of()))
            .toList();
    return device.services.links().fetcher().fetch(hub.host.id(), collection, heads);
  }

  @Test
  void givenAPulledBacklog_whenADocumentWithAHigherPriorityFollows_thenItIsInTheFirstPage() {
    hub.pacing.put("Alarm", new Pacing(1, 0));
    hub.create("Reading", 800);
    hub.create("Alarm");
    connect();
    pull(Bytes.EMPTY);

    await(() -> device.count("Alarm") == 1);
    assertThat(device.count("Reading")).isLessThan(300);
    await(() -> device.count("Reading") == 800);
  }

  @Test
  void givenARateLimit_whenItsFlowIsPulled_thenItKeepsTheRateAndOthersPass() {
    hub.pacing.put("Reading", new Pacing(0, 2_000));
    hub.create("Reading", 300);
    connect();
    long before = network.sentBytes("hub");
    pull(Bytes.EMPTY);
    hub.create("Reading", 300);
    runFor(Duration.ofSeconds(20));
    // The lists of heads come on top of the limited bytes.
    assertThat(network.sentBytes("hub") - before).isBetween(35_000L, 70_000L);
    assertThat(device.count("Reading")).isLessThan(400);

    hub.create("Alarm", 200);
    assertThat(await(() -> device.count("Alarm") == 200)).isLessThan(Duration.ofSeconds(3));
    hub.pacing.clear();
    assertThat(await(() -> device.count("Reading") == 600)).isLessThan(Duration.ofSeconds(4));
  }

  @Test
  void givenUpdatesInManyBatches_whenTheyArePushed_thenEachCommitIsSentOnce() {
    replicate();
    List<DocId> docIds = new ArrayList<>();
    long bytes =
        bytesOf(() -> {
          for (int i = 0; i < 300; i++) {
            docIds.add(device.create("Reading"));
          }
          for (String json : List.of("{\"age\":101}", "{\"age\":102}", "{\"age\":103}")) {
            docIds.forEach(docId -> device.replica.update("Reading", docId, json));
          }
        });

    assertThat(bytes / 1_200).isLessThan(200);
  }

  @Test
  void givenManyHeads_whenTheyAreFetched_thenADocumentTakesLessThan300BytesAndNoRoundTrip() {
    hub.create("Reading", 250);
    connect();
    List<DocumentHeads> heads = new ArrayList<>();
    hub.replica.log(0).stream()
        .filter(entry -> entry.docId() != null)
        .forEach(entry ->
            heads.add(new DocumentHeads("" + entry.docId(), List.of("" + entry.cid()), List.of())));
    long before = bytes();

    var fetched =
        device.services.links().fetcher().fetch(hub.host.id(), device.collection("Reading"), heads);

    assertThat(await(fetched.toCompletableFuture()::isDone)).isLessThan(ROUND_TRIP.multipliedBy(2));
    assertThat(device.replica.heads()).isEqualTo(hub.replica.heads());
    assertThat((bytes() - before) / 250).isLessThan(250);
  }

  @Test
  void givenAnEarlierJavaNode_whenItIsPushedTo_thenItGetsEverything() {
    hub.host.removeHandler(BatchServer.PROTOCOL);
    device.host.removeHandler(SubDags.PACKED_PROTOCOL);
    DocId docId = device.create("Reading");
    for (int i = 0; i < 80; i++) {
      device.replica.update("Reading", docId, "{\"age\":" + i + "}");
    }
    connect();

    assertThat(bytesOf(() -> device.replicateTo(hub))).isGreaterThan(80 * 500);
  }

  @Test
  void givenAnIdleLink_whenHoursPass_thenEachTakesLessThan25KilobytesWithAllHeaders() {
    replicate();
    hub.services.replication().collections().add(List.of("Alarm"));
    device.create("Reading", 10);
    runFor(Duration.ofHours(2));
    long before = bytes() + (long) HEADER_BYTES * (device.writes() + hub.writes());

    runFor(Duration.ofHours(4));

    long after = bytes() + (long) HEADER_BYTES * (device.writes() + hub.writes());
    assertThat((after - before) / 4).isLessThan(25_000);
    network.part("device", "hub");
    assertThat(await(() -> device.host.connections().isEmpty() && hub.host.connections().isEmpty()))
        .isLessThan(Duration.ofSeconds(90));
  }

  @Test
  void givenABacklogOnASlowLink_whenADocumentWithAHigherPriorityFollows_thenItOvertakes() {
    device.pacing.put("Alarm", new Pacing(1, 0));
    replicate();
    network.limitRate(10_000);
    device.create("Reading", 3_000);
    device.create("Alarm");

    assertThat(await(() -> hub.count("Alarm") == 1)).isLessThan(Duration.ofSeconds(1));
    runFor(Duration.ofSeconds(25));
    device.create("Alarm");
    assertThat(await(() -> hub.count("Alarm") == 2)).isLessThan(Duration.ofSeconds(8));
    assertThat(hub.count("Reading")).isLessThan(3_000);
    assertThat(device.isCaughtUp()).isFalse();
    assertThat(bytesOf(() -> {})).isPositive();
  }

  @Test
  void givenARateLimit_whenItsFlowHasABacklog_thenItKeepsTheRateAndOthersPassAtOnce() {
    device.pacing.put("Reading", new Pacing(1, 1_000));
    replicate();
    device.create("Reading", 600);
    long before = network.sentBytes("device");
    runFor(Duration.ofSeconds(20));
    assertThat(network.sentBytes("device") - before).isBetween(16_000L, 25_000L);

    device.create("Alarm", 300);
    assertThat(await(() -> hub.count("Alarm") == 300)).isLessThan(Duration.ofSeconds(1));

    device.pacing.clear();
    assertThat(await(device::isCaughtUp)).isLessThan(Duration.ofSeconds(3));
    assertThat(hub.replica.heads()).isEqualTo(device.replica.heads());
  }

  @Test
  void givenARateLimit_whenLargeValuesAreFetchedInParts_thenTheyCount() {
    device.pacing.put("Reading", new Pacing(0, 10_000));
    replicate();
    for (int i = 0; i < 4; i++) {
      String json = "{\"name\":\"" + "x".repeat(100_000) + i + "\"}";
      device.replica.create(Principal.ANONYMOUS, "Reading", json, EncryptionChoice.NONE);
    }

    assertThat(await(() -> hub.count("Reading") == 4))
        .isBetween(Duration.ofSeconds(28), Duration.ofSeconds(36));
  }
}
