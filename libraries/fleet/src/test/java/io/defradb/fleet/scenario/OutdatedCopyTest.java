package io.defradb.fleet.scenario;

import static io.defradb.replication.testing.RetentionNodes.READING;
import static io.defradb.replication.testing.RetentionNodes.create;
import static io.defradb.replication.testing.RetentionNodes.readings;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.testing.SimulatedFleet;
import io.defradb.fleet.testing.SimulatedMember;
import io.defradb.replication.testing.RetentionNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A hub changes and evicts documents while a device that receives them is offline. */
class OutdatedCopyTest {
  private static final String YAML =
      """
      name: plants
      hubs: [{name: hub-a}]
      schema: "type Reading { name: String }"
      flows: [{collection: Reading, direction: %s}]
      """;

  @ParameterizedTest
  @CsvSource({
    "down, false",
    "'down, filter: \"name != x\"', false",
    "both, true",
    "'both, filter: \"name != x\"', false",
    "'both, filter: \"name != x\"', true"
  })
  void givenAMissedChange_thenOnlyThatCopyIsReportedUntilItIsTruncated(String flow, boolean isOwn) {
    var fleet = new SimulatedFleet(1, YAML.formatted(flow), true);
    SimulatedMember device = fleet.join("pump", "device", Map.of());
    DocId changed = create(isOwn ? device : fleet.hub, "old");
    create(isOwn ? device : fleet.hub, "unchanged");
    fleet.run(Duration.ofSeconds(10));
    device.stop();
    fleet.hub.replica().update(READING, changed, "{\"name\":\"new\"}");
    fleet.run(Duration.ofSeconds(5));
    RetentionNodes.deliver(fleet.hub, READING);
    fleet.hub.retention().set(READING, RetentionNodes.afterKafka(Duration.ZERO, 0, 0));
    fleet.await("the hub has evicted", () -> readings(fleet.hub).isEmpty());

    device.start();

    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.FAILING);
    assertThat(device.replication().account().entries())
        .containsExactly(
            AccountEntry.of(Reason.OUTDATED_BY_EVICTION, READING, 1, List.of(changed)));

    device.retention().truncate(READING, Principal.NODE, true);
    device.stop();
    device.start();
    fleet.awaitState(fleet.hub, "pump", MemberStatus.State.OK);
  }
}
