package io.defradb.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A source that is stopped before any of its records has reached Kafka. */
@Tag("slow")
class FirstPositionsTest extends SourceOnNode {
  private static final String ABOVE_1 = "collection.filter={\"$T\": {\"n\": {\"_gt\": 1}}}";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "snapshot.mode=initial",
        "snapshot.mode=when_needed",
        "defradb.shards=3;defradb.task.shards=0,1,2"
      })
  void givenAnEmptyCollection_whenADocumentComesAndGoesDuringAStop_thenItIsSent(String more) {
    addSchema("type $T { n: Int }");
    startSource(more);
    turnUntil(this::isSnapshotCompleted);

    assertNothingIsMissed(Map.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot.mode=no_data", "snapshot.include.collection.list=Other"})
  void givenNoSnapshot_whenRestarted_thenItContinuesWithoutAHeartbeat(String more)
      throws InterruptedException {
    startWithOneDocument(more);
    source.turn();

    assertNothingIsMissed(Map.of());
  }

  @Test
  void givenOnlyFilteredDocuments_whenRestartedWithOtherShards_thenNothingIsMissed() {
    startWithOneDocument(ABOVE_1);
    turnUntil(this::isSnapshotCompleted);

    assertNothingIsMissed(Map.of("defradb.shards", "2", "defradb.task.shards", "0,1"));
  }

  @Test
  void givenASnapshotThatATransformDrops_whenRestarted_thenNothingIsMissed()
      throws InterruptedException {
    startWithOneDocument("");
    await().atMost(PATIENCE).pollInSameThread().until(() -> source.turnAndDrop() > 0);
    source.turn();

    assertNothingIsMissed(Map.of());
  }

  @Test
  void givenASnapshotOnItsWayToKafka_whenTheWorkerDies_thenItIsSentAgain()
      throws InterruptedException {
    startWithOneDocument("");
    await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .until(() -> {
          source.turnWithoutCommit();
          return isSnapshotCompleted();
        });
    source.turnWithoutCommit();

    source.kill();

    awaitColumn("n", "1");
  }

  @Test
  void givenOnlyFilteredDocuments_whenTheFilterIsRemoved_thenTheyAreSent() {
    startWithOneDocument(ABOVE_1);
    turnUntil(this::isSnapshotCompleted);

    source.reconfigure(Map.of("collection.filter", ""));

    awaitColumn("n", "1");
  }

  @Test
  void givenAPositionWithoutAnOffset_whenTheOffsetsAreReset_thenASnapshotFollows()
      throws InterruptedException {
    startWithOneDocument("snapshot.mode=no_data");
    source.turn();

    source.reconfigure(Map.of("snapshot.mode", "initial"));
    source.resetOffsets();

    awaitColumn("n", "1");
  }

  @Test
  void givenAnOffsetAfterTheFirstPosition_whenConnectLosesIt_thenASnapshotFollows()
      throws InterruptedException {
    startWithOneDocument("snapshot.mode=no_data");
    source.turn();
    create(2);
    awaitPublication();

    source.reconfigure(Map.of("snapshot.mode", "initial"));
    source.alterOffsets(Map.of());

    awaitColumn("n", "1", "2");
  }

  /**
   * A restart reads all collections from the lowest position, so a hub must not evict beyond it.
   */
  @Test
  void givenAnEmptyCollectionBesideABusyOne_whenRestarted_thenTheLeaseBeginsAtItsPosition()
      throws InterruptedException {
    addSchema("type $TEmpty { n: Int }");
    startWithOneDocument("collection.include.list=$T,$TEmpty");
    awaitColumn("n", "1");
    turnUntil(this::isSnapshotCompleted);
    long kept = call("GET", "/changes/info", "").path("newestSeq").asLong();
    create(2);
    var stored = source.offsets().entrySet().iterator().next();
    Map<String, Object> further = new HashMap<>(stored.getValue());
    further.put("seq", kept + 1);

    source.alterOffsets(Map.of(stored.getKey(), further));
    source.turn();

    assertThat(call("GET", "/changes/consumers", ""))
        .filteredOn(it -> it.path("name").asText().startsWith(name + "-"))
        .extracting(it -> it.path("seq").asLong())
        .containsExactly(kept);
  }

  private void startWithOneDocument(String more) {
    addSchema("type $T { n: Int }");
    create(1);
    startSource(more);
  }

  private void assertNothingIsMissed(Map<String, String> changed) {
    source.reconfigure(changed);
    create(2);
    request("mutation { delete_$T(filter: {n: {_eq: 2}}) { n } }");
    create(3);

    awaitColumn("n", "3");
    assertThat(source.committed()).allMatch(record -> record.topic().equals(name + "." + name));
    turnUntil(() -> operations().size() >= 3 || operations().contains("r"));
    assertThat(operations()).containsExactlyInAnyOrder("c", "d", "c");
  }

  private List<String> operations() {
    return source.committed().stream()
        .filter(record -> record.value() != null)
        .map(record -> ((Struct) record.value()).getString("op"))
        .toList();
  }

  private boolean isSnapshotCompleted() throws JMException {
    MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
    var pattern = new ObjectName("io.defradb:context=snapshot,server=" + name + ",*");
    return (Boolean)
        beans.getAttribute(beans.queryNames(pattern, null).iterator().next(), "SnapshotCompleted");
  }
}
