package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A hub moves a document out of a device's flow after the device has evicted it. */
class MissedDeparturesTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Task { state: String }"
      flows: [{collection: Task, direction: both, filter: 'state = open'}]
      retention: [{collection: Task, evictAfter: 10s}]
      """;

  @Test
  void givenAnEvictedDocumentThatTheHubHasMoved_whenFetchedByFilter_thenItReturnsWithTheMove() {
    var fleet = new SimulatedFleet(1, YAML, true);
    SimulatedMember device = fleet.join("pump", "", Map.of());
    DocId docId = device.replica().create("Task", "{\"state\":\"open\"}", EncryptionChoice.NONE);
    fleet.await("it is evicted", () -> device.replica().state().get("Task").isEmpty());
    fleet.hub.replica().update("Task", docId, "{\"state\":\"closed\"}");
    fleet.run(Duration.ofSeconds(5));

    CompletableFuture<Long> count =
        device.replication().syncMatching("Task", "{\"state\":{\"_eq\":\"closed\"}}");
    fleet.await("the sync has ended", count::isDone);

    assertThat(count).isCompletedWithValue(1L);
    assertThat(device.replica().state()).isEqualTo(fleet.hub.replica().state());
  }
}
