package io.defradb.interop.operations;

import static io.defradb.interop.operations.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends {@code -Dcompare.rows} documents through a real broker and worker into a table in S3.
 * PyIceberg then changes one row, which {@code defradb-compare} must find and repair. Large runs
 * need a greater {@code -Doperations.patience}, in seconds.
 */
@Tag("long")
class PlantedRowTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int ROWS = Integer.getInteger("compare.rows", 20_000);
  private static final int ROWS_PER_REQUEST = 1_000;
  private static final String PLANTED = "customer " + ROWS / 2;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  @Timeout(value = 3, unit = TimeUnit.HOURS)
  void givenOneWrongRowAmongMany_whenCompared_thenOnlyThatDocumentIsSentAgain() throws Exception {
    Stack.run(folder, false, this::run);
  }

  private void run(Stack stack) throws Exception {
    fill(stack);
    stack.sink().stop();
    String docId = stack.tables().plantWrongLevel(PLANTED);
    stack.sink().resume();
    var compare = new CompareProgram(stack, folder.resolve("compare"));

    Instant began = Instant.now();
    JsonNode found = compare.compareOne("--wait 5", 1);
    System.out.printf("Found in %s: %s%n", Duration.between(began, Instant.now()), found);
    assertThat(found.at("/counts/equal").asInt()).isEqualTo(ROWS - 1);
    assertThat(found.at("/counts/stale").asInt()).isEqualTo(1);
    assertThat(found.path("samples").findValuesAsText("docID")).containsExactly(docId);

    began = Instant.now();
    JsonNode repaired = compare.compareOne("--repair --wait 30", 0);
    System.out.printf("Repaired in %s: %s%n", Duration.between(began, Instant.now()), repaired);
    assertThat(repaired.at("/counts/equal").asInt()).isEqualTo(ROWS);
    assertThat(repaired.path("resent").asInt()).isEqualTo(1);
    assertThat(stack.tables().levelsOf(PLANTED)).containsExactly(ROWS / 2 % 100L);
  }

  private static void fill(Stack stack) throws Exception {
    stack.node().owner().addSchema("type Customer { name: String level: Int }");
    for (int first = 0; first < ROWS; first += ROWS_PER_REQUEST) {
      ArrayNode customers = JSON.createArrayNode();
      for (int i = first; i < Math.min(ROWS, first + ROWS_PER_REQUEST); i++) {
        customers.addObject().put("name", "customer " + i).put("level", i % 100);
      }
      stack.node().owner().call("POST", "/collections/Customer", JSON.writeValueAsBytes(customers));
    }
    stack.source().create(Map.of("collection.include.list", "Customer", "collection.filter", ""));
    stack.sink().create(Map.of("iceberg.control.commit.interval-ms", "10000", "tasks.max", "1"));
    eventually(() -> {
      for (Connector connector : new Connector[] {stack.source(), stack.sink()}) {
        connector
            .findFailure()
            .ifPresent(trace -> {
              throw new IllegalStateException(trace);
            });
      }
      assertThat(stack.tables().load(Dataset.CUSTOMER).currentSnapshot().summary())
          .containsEntry("total-records", Integer.toString(ROWS));
    });
    System.out.printf("%s the table has %d rows%n", Instant.now(), ROWS);
  }
}
