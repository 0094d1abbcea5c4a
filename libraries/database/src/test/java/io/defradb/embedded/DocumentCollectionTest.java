package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DocumentCollectionTest {
  private EmbeddedDatabase database;
  private DocumentCollection ships;

  @BeforeEach
  void open() {
    database = EmbeddedDatabase.builder().open();
    database.addSchema(
        """
        type Ship {
          name: String
          masts: Int
          length: Float
          speeds: [Float!]
          launched: DateTime
          badge: Blob
          notes: JSON
          sails: Boolean
          port: Port
        }
        type Port { name: String  ships: [Ship] }
        """);
    ships = database.collection("Ship");
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void givenValuesOfAllTypes_whenADocumentIsRead_thenEachHasTheTypeOfItsField() {
    String port = database.collection("Port").create(Map.of("name", "Turku"));
    var ship = new HashMap<String, Object>();
    ship.put("name", "Sigyn");
    ship.put("masts", 3);
    ship.put("length", 57);
    ship.put("speeds", List.of(9, 12.5f));
    ship.put("launched", Instant.parse("1887-08-18T10:00:00Z"));
    ship.put("badge", new byte[] {10, -1});
    ship.put("notes", Map.of("hull", Arrays.asList("oak", null)));
    ship.put("sails", true);
    ship.put("port", port);
    String id = ships.create(ship);

    assertThat(ships.get(id))
        .get()
        .isEqualTo(
            Map.ofEntries(
                Map.entry("_docID", id),
                Map.entry("name", "Sigyn"),
                Map.entry("masts", 3L),
                Map.entry("length", 57.0),
                Map.entry("speeds", List.of(9.0, 12.5)),
                Map.entry("launched", "1887-08-18T10:00:00Z"),
                Map.entry("badge", "0aff"),
                Map.entry("notes", Map.of("hull", Arrays.asList("oak", null))),
                Map.entry("sails", true),
                Map.entry("port_id", port)));
  }

  @Test
  void givenNumbersOfAnySize_whenADocumentIsRead_thenEveryBitIsTheSame() {
    var random = new Random(7);
    var speeds = new ArrayList<>(List.of(7e23, Double.MIN_VALUE, Double.MAX_VALUE, 1.1e7));
    for (int i = 0; i < 1_000; i++) {
      speeds.add(random.nextDouble() * Math.pow(10, random.nextInt(-30, 30)));
    }
    String id = ships.create(Map.of("speeds", speeds, "notes", Map.of("tons", 7e23)));

    assertThat(ships.get(id))
        .hasValue(Map.of("_docID", id, "speeds", speeds, "notes", Map.of("tons", 7e23)));
    assertThatThrownBy(() -> ships.update(id, Map.of("length", new BigDecimal("1E-1000000000"))))
        .hasMessageEndingWith("Field: length, Value: 1E-1000000000, DocID: " + id);
  }

  @Test
  void givenADocumentAsItWasRead_whenItIsChangedAndWritten_thenItIsReadEqualWithItsCounters() {
    database.addSchema(
        "type Log { text: String  miles: Int @crdt(type: pncounter)  fuel: Float @crdt(type: pcounter) }");
    DocumentCollection logs = database.collection("Log");
    String id = logs.create(Map.of("text", "a", "miles", 10, "fuel", 0.5));
    var log = new HashMap<String, Object>(logs.get(id).orElseThrow());

    log.put("text", "b");
    logs.update(id, log);
    assertThat(logs.get(id)).hasValue(log);
    log.putAll(Map.of("miles", 7L, "fuel", 2.0));
    logs.update(id, log);
    assertThat(logs.get(id)).hasValue(log);
  }

  @Test
  void givenADocumentAsItWasRead_whenItIsWrittenAsAnother_thenTheErrorNamesTheDocId() {
    Map<String, Object> ship = ships.get(ships.create(Map.of("name", "Passat"))).orElseThrow();
    String other = ships.create(Map.of("name", "Pamir"));

    assertThatThrownBy(() -> ships.update(other, ship)).hasMessageContaining("leave _docID out");
    assertThatThrownBy(() -> ships.create(ship)).hasMessageContaining("leave _docID out");
  }

  @Test
  void givenACounter_whenItWouldOverflowOrIsSetToNull_thenTheUpdateIsRejected() {
    database.addSchema(
        "type Log { i: Int @crdt(type: pncounter)  f: Float @crdt(type: pncounter) }");
    DocumentCollection logs = database.collection("Log");
    String id = logs.create(Map.of("i", Long.MIN_VALUE, "f", Double.MAX_VALUE));

    assertThatThrownBy(() -> logs.update(id, Map.of("i", -1)))
        .hasMessageEndingWith("counter of type Int. Value: -1, Field: i, DocID: " + id);
    assertThatThrownBy(() -> logs.update(id, Map.of("f", 1e308))).hasMessageContaining("Field: f");
    assertThatThrownBy(() -> logs.updateJson(id, "{\"i\": null}")).hasMessageContaining("null");
    logs.update(id, Map.of("i", Long.MAX_VALUE));
    assertThat(logs.get(id)).hasValue(Map.of("_docID", id, "i", -1L, "f", Double.MAX_VALUE));
  }

  @Test
  void givenObjectsThatContainThemselves_whenWritten_thenTheyAreRejectedWithTheField() {
    var cycle = new ArrayList<Object>();
    cycle.add(List.of(cycle));

    for (Object value : List.of(Path.of("photo.jpg"), cycle, LocalDate.EPOCH)) {
      assertThatThrownBy(() -> ships.create(Map.of("notes", value)))
          .isInstanceOf(DefraException.class)
          .hasMessageEndingWith("Field: notes");
    }
  }

  @Test
  void givenDocumentsThatDifferOnlyInAListWithNulls_whenCreated_thenBothAreStored() {
    database.addSchema("type Log { depths: [Int] }");
    DocumentCollection logs = database.collection("Log");
    var first = logs.create(Map.of("depths", List.of(1, 2)));

    assertThat(logs.create(Map.of("depths", List.of(3, 4)))).isNotEqualTo(first);
    assertThatThrownBy(() -> logs.create(Map.of("depths", List.of(1, 2))))
        .hasFieldOrPropertyWithValue("code", ErrorCode.DOCUMENT_EXISTS);
  }

  @Test
  void givenADeletedDocument_whenItIsCreatedAgain_thenTheErrorSaysWhyNot() {
    ships.delete(ships.create(Map.of("name", "Pamir")));

    assertThatThrownBy(() -> ships.create(Map.of("name", "Pamir")))
        .hasMessageContaining("a deleted document was created with the same values");
  }

  @Test
  void givenJsonText_whenADocumentIsCreatedAndChanged_thenItIsReadAsJson() {
    String id = ships.createJson("{\"name\": \"Pommern\", \"masts\": 4}");
    ships.updateJson(id, "{\"sails\": false}");

    assertThat(ships.getJson(id))
        .hasValue("{\"_docID\":\"" + id + "\",\"masts\":4,\"name\":\"Pommern\",\"sails\":false}");
  }

  @Test
  void givenADocument_whenItIsUpdated_thenOtherFieldsStayAndANullRemovesAValue() {
    String id = ships.create(Map.of("name", "Suomen Joutsen", "masts", 3));
    var changes = new HashMap<String, Object>();
    changes.put("masts", null);
    changes.put("length", 96.0);
    ships.update(id, changes);

    assertThat(ships.get(id))
        .hasValue(Map.of("_docID", id, "name", "Suomen Joutsen", "length", 96.0));
  }

  @Test
  void givenADeletedDocument_whenItIsUsed_thenItIsMissing() {
    String id = ships.create(Map.of("name", "Vega"));
    ships.delete(id);

    assertThat(ships.get(id)).isEmpty();
    assertThat(ships.getJson(id)).isEmpty();
    assertCode(() -> ships.delete(id), ErrorCode.DOCUMENT_DELETED);
    assertCode(() -> ships.update(id, Map.of("masts", 1)), ErrorCode.DOCUMENT_DELETED);
  }

  @Test
  void givenInvalidInput_whenADocumentIsCreated_thenTheExceptionSaysWhy() {
    assertCode(() -> ships.create(Map.of("wings", 2)), ErrorCode.FIELD_NOT_FOUND);
    assertCode(() -> ships.create(Map.of("masts", "three")), ErrorCode.INVALID_VALUE);
    assertCode(() -> ships.create(Map.of("length", Double.NaN)), ErrorCode.INVALID_VALUE);
    assertCode(() -> ships.create(Map.of("name", new Object())), ErrorCode.INVALID_VALUE);
    assertCode(() -> ships.createJson("{"), ErrorCode.INVALID_JSON);
    assertCode(() -> ships.get("no DocID"), ErrorCode.INVALID_DOC_ID);
    assertCode(() -> database.collection("Plane").create(Map.of()), ErrorCode.COLLECTION_NOT_FOUND);
  }

  private static void assertCode(Runnable action, ErrorCode code) {
    assertThatThrownBy(action::run)
        .isInstanceOfSatisfying(
            DefraException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }
}
