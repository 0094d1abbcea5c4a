package io.defradb.fleet.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.Database;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.document.DocId;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Problem;
import io.defradb.replication.gate.problem.CommitProblems;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A device loses nothing if it repeats commits to its second hub that a deletion follows. */
class RepeatedWritesTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}, {name: hub-b}]
      schema: "type Task { text: String }"
      flows: [{collection: Task, direction: up}]
      """;

  private final SimulatedFleet fleet = new SimulatedFleet(1, YAML, true);
  private final SimulatedMember hubB = fleet.joinHub("hub-b");
  private final SimulatedMember pump;
  private final DocId task;

  RepeatedWritesTest() {
    fleet.network.part("hub-b", "pump");
    pump = fleet.join("pump", "device", Map.of());
    fleet.run(Duration.ofMinutes(1));
    task = create("first");
    fleet.await("both hubs have it", () -> countAtHubB() == 1);
  }

  private DocId create(String text) {
    String json = "{\"text\":\"" + text + "\"}";
    return pump.replica().create("Task", json, EncryptionChoice.NONE);
  }

  private int countAtHubB() {
    return hubB.replica().state().get("Task").size();
  }

  @Test
  void givenACommitOfTheHub_whenReturnedAfterItsDeletion_thenTheResponseCallsItDelivered() {
    hubB.replica().update("Task", task, "{\"text\":\"by the hub\"}");
    Database database = hubB.replica().database();
    Cid commit = database.read(it -> it.commits().compositeHeads(task)).orElseThrow().get(0);
    fleet.run(Duration.ofSeconds(5));
    fleet.hub.replica().delete("Task", task);
    fleet.run(Duration.ofSeconds(5));

    List<Problem> response =
        database.read(it ->
            new CommitProblems(it, it.catalog().requireByName("Task")).of(task, commit, pump.id()));

    assertThat(response).singleElement().returns(commit.toString(), Problem::commit);
  }

  @Test
  void givenAMissedAcknowledgement_whenACreationIsRepeatedAfterItsDeletion_thenNothingIsLost() {
    fleet.hub.kill();
    fleet.network.join("hub-b", "pump");
    fleet.run(Duration.ofMinutes(2));
    DocId second = create("second");
    for (int i = 0; i < 1000 && countAtHubB() == 1; i++) {
      fleet.run(Duration.ofMillis(1));
    }
    fleet.network.cut("hub-b", "pump");
    hubB.replica().delete("Task", second);

    fleet.run(Duration.ofMinutes(2));

    assertThat(pump.replication().account().entries()).isEmpty();
  }
}
