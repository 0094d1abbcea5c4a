package io.defradb.system.simulation;

import static org.apache.kafka.connect.data.Schema.INT32_SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A sink follows the truncate of a table on request, once and in order. */
@Tag("slow")
class SinkTruncatesTest extends SharedNode {
  private static final String ENABLED = "auto.create=true;truncate.enabled=true";

  private final DebeziumTable table =
      new DebeziumTable("public", name).columns("id", INT32_SCHEMA, "town");

  @Test
  void givenATruncateAmongRows_thenOnlyTheLaterRowsRemain() {
    table.truncate().insert(1, "Bonn").insert(2, "Rome").truncate().insert(2, "Oslo");

    assertThat(run(table, ENABLED + ";use.reduction.buffer=true")).isEmpty();
    assertThat(request("{ $T { id town } }")).isEqualTo("[{'id':2,'town':'Oslo'}]");
  }

  @Test
  void givenNoRequest_thenTheTruncateIsADeadLetterThatNamesTheSetting() {
    table.insert(1, "Bonn").truncate();

    assertThat(run(table, "auto.create=true"))
        .singleElement()
        .asString()
        .contains("truncate.enabled");
    assertThat(request("{ _count($T: {}) }")).isEqualTo("1");
  }

  @Test
  void givenALargeCollection_whenATaskDiesAfterOneStep_thenTheNextTaskFinishesAndNoneRepeatsIt() {
    for (int id = 0; id < 1100; id++) {
      table.insert(id, "Bonn");
    }
    run(table, ENABLED);
    String truncate = "{'op':'truncate','collection':'" + name + "','offset':1100}";

    JsonNode step = ingest(truncate);
    assertThat(step.at("/results/0/status").asText()).isEqualTo("truncating");
    assertThat(step.path("offset").asLong()).isEqualTo(1099);
    assertThat(request("{ _count($T: {}) }")).isEqualTo("600");

    assertThat(run(table.truncate().insert(7, "Rome"), ENABLED)).isEmpty();
    assertThat(ingest(truncate).at("/results/0/status").asText()).isEqualTo("duplicate");
    assertThat(request("{ $T { id town } }")).isEqualTo("[{'id':7,'town':'Rome'}]");
    assertThatThrownBy(() -> ingest(truncate + "," + truncate))
        .hasMessageContaining("only operation");
  }

  @Test
  void givenTwoTablesInOneCollection_whenOneIsTruncated_thenNoDocumentIsDeleted() {
    String settings = ENABLED + ";collection.name.format=$T";
    run(
        new DebeziumTable("other", name).columns("id", INT32_SCHEMA, "town").insert(1, "Bonn"),
        settings);

    assertThat(run(table.insert(2, "Rome").truncate(), settings))
        .singleElement()
        .asString()
        .contains("other topics or tables");
    assertThat(request("{ _count($T: {}) }")).isEqualTo("2");
  }

  @Test
  void givenRowsOfAnotherPartition_whenAnEarlierTruncateArrives_thenItIsRejectedAndTheyStay() {
    table.truncate().insert(1, "Bonn");

    assertThat(runPartition(1, 1)).isEmpty();
    assertThat(runPartition(0, 0)).singleElement().asString().contains("one partition");
    assertThat(request("{ $T { id } }")).isEqualTo("[{'id':1}]");
  }

  @ParameterizedTest(name = "The collection exists: {0}")
  @ValueSource(booleans = {false, true})
  void givenATruncate_whenAnotherPartitionFollows_thenOnlyItsEarlierRowsAreRejected(
      boolean exists) {
    if (exists) {
      addSchema("type $T { id: Int town: String generation: Int }");
    }
    table.insert(1, "Bonn").insert(2, "Rome").delete(2).truncate().insert(3, "Oslo");

    assertThat(runPartition(0, 3)).isEmpty();
    assertThat(runPartition(1, 0, 1, 2, 4))
        .hasSize(2)
        .allMatch(reason -> reason.contains("older than a truncate"));
    assertThat(request("{ $T { id } }")).isEqualTo("[{'id':3}]");
  }

  /** Writes some of the table's events as the records of a partition. Returns the dead letters. */
  private List<String> runPartition(int partition, int... events) {
    List<SinkRecord> records = new ArrayList<>();
    for (int number : events) {
      SinkRecord event = table.records().get(number);
      records.add(
          new SinkRecord(
              event.topic(),
              partition,
              event.keySchema(),
              event.key(),
              event.valueSchema(),
              event.value(),
              records.size(),
              1000L + number,
              TimestampType.CREATE_TIME));
    }
    return SinkRun.over(
        records, settings(ENABLED + ";delete.enabled=true;collection.name.format=$T"));
  }

  private JsonNode ingest(String operations) {
    String batch =
        "{'position':{'sink':'sink','clusterId':'','topic':'%s','topicId':'','partition':0},'operations':[%s]}"
            .formatted(table.topic(), operations);
    return node.sendRequest(
        client -> client.ingest(batch.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
  }
}
