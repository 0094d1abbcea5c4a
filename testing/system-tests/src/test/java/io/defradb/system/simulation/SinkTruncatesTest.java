package io.defradb.system.simulation;

import static org.apache.kafka.connect.data.Schema.INT32_SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** A sink follows the truncate of a table on request, once and in order. */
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

  private JsonNode ingest(String operations) {
    String batch =
        "{'position':{'sink':'sink','clusterId':'','topic':'%s','topicId':'','partition':0},'operations':[%s]}"
            .formatted(table.topic(), operations);
    return node.sendRequest(
        client -> client.ingest(batch.replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
  }
}
