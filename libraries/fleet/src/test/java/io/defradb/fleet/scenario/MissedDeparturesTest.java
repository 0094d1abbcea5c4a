package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import io.defradb.replication.job.retention.KeptHistory;
import io.defradb.replication.job.retention.MissedDepartures;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hub moves a document out of a device's flow after the device has evicted it. */
@Tag("slow")
class MissedDeparturesTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Task { state: String }"
      flows: [{collection: Task, direction: both, filter: 'state = open'}]
      retention: [{collection: Task, evictAfter: 10s}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember device = fleet.join("pump", "", Map.of());

  private DocId moveEvicted() {
    DocId docId = device.replica().create("Task", "{\"state\":\"open\"}", EncryptionChoice.NONE);
    fleet.await("it is evicted", () -> device.replica().state().get("Task").isEmpty());
    fleet.hub.replica().update("Task", docId, "{\"state\":\"closed\"}");
    fleet.run(Duration.ofSeconds(5));
    return docId;
  }

  @Test
  void givenARequestThatHasEndedAfterTheReturn_whenItIsRepeated_thenTheMoveArrives() {
    List<DocId> docIds = List.of(moveEvicted());
    CollectionVersion tasks =
        device.replica().database().read(it -> it.catalog().requireByName("Task"));
    var first = device.returns().bringBackOwn(tasks, docIds).toCompletableFuture();
    fleet.await("it has returned", first::isDone);
    assertThat(device.replica().state().get("Task").toString()).contains("open");

    var second =
        new MissedDepartures(device.returns(), tasks).bringBack(docIds).toCompletableFuture();
    fleet.await("the request has ended", second::isDone);

    assertThat(second).isCompletedWithValue(List.of());
    assertThat(device.replica().state()).isEqualTo(fleet.hub.replica().state());
  }

  @Test
  void givenAnEvictedDocumentThatTheHubHasMoved_whenFetchedByFilter_thenItReturnsWithTheMove() {
    moveEvicted();

    CompletableFuture<Long> count =
        device.replication().syncMatching("Task", "{\"state\":{\"_eq\":\"closed\"}}");
    fleet.await("the sync has ended", count::isDone);

    assertThat(count).isCompletedWithValue(1L);
    assertThat(device.replica().state()).isEqualTo(fleet.hub.replica().state());
  }

  @Test
  void givenAMissedMove_whenAnotherCommitBringsTheDocumentBack_thenTheMoveArrives() {
    fleet.run(Duration.ofMinutes(1)); // the first check ends
    DocId docId = moveEvicted();
    CollectionVersion tasks =
        device.replica().database().read(it -> it.catalog().requireByName("Task"));
    Cid other = Cid.of(Cid.DAG_CBOR, new byte[] {1});

    var returned =
        new KeptHistory(device.returns())
            .prepare(tasks, docId, other, fleet.hub.id())
            .toCompletableFuture();
    fleet.await("it has returned", returned::isDone);
    fleet.run(Duration.ofSeconds(2));

    assertThat(device.replica().state()).isEqualTo(fleet.hub.replica().state());
  }

  @Test
  void givenAFailedReturn_whenTheDocumentLeavesTheFlow_thenTheDeviceGivesItUp() {
    var hubs =
        new SimulatedFleet(
            1,
            YAML.replace("{name: hub-a}", "{name: hub-a}, {name: hub-b}")
                .replace("10s", "10s, confirmations: 1"),
            true);
    SimulatedMember second = hubs.joinHub("hub-b");
    SimulatedMember pump = hubs.join("pump", "", Map.of());
    DocId docId = pump.replica().create("Task", "{\"state\":\"open\"}", EncryptionChoice.NONE);
    hubs.run(Duration.ofMinutes(1));
    hubs.hub.kill();
    second.replica().update("Task", docId, "{\"state\":\"open\"}");
    hubs.run(Duration.ofMinutes(3));
    second.kill();
    hubs.hub.start();
    hubs.hub.replica().update("Task", docId, "{\"state\":\"late\"}");
    hubs.hub.replica().update("Task", docId, "{\"state\":\"open\"}");
    hubs.run(Duration.ofMinutes(3));
    Supplier<String> problems =
        () -> SimulatedFleet.find(pump, "pump").orElseThrow().report().problems().toString();
    assertThat(problems.get()).contains("no keeper has returned its history");

    hubs.hub.replica().update("Task", docId, "{\"state\":\"closed\"}");
    hubs.run(Duration.ofMinutes(3));

    assertThat(problems.get()).doesNotContain("no keeper has returned its history");
  }
}
