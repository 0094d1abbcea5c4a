package io.defradb.system.simulation;

import static org.apache.kafka.connect.data.Schema.INT32_SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.local.Codec;
import io.defradb.db.local.GroupedTable;
import io.defradb.db.local.RecordKind;
import io.defradb.document.DocId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A version field makes a document independent of the order in which its records arrive. */
@Tag("slow")
class SinkVersionsTest extends SharedNode {
  private static final String KEY = "{'id':1}";
  private static final String VERSIONED = "version.field=v;delete.enabled=true";

  private final List<SinkRecord> records = new ArrayList<>();

  @BeforeEach
  void declare() {
    addSchema(
        "type $TS { id: Int } type $T { id: Int a: String b: String v: Int shop: $TS deleted: String generation: Int }");
  }

  private void add(String key, String value) {
    records.add(record(name, key, value, records.size()));
  }

  private void event(String op, String before, String after) {
    event(KEY, op, before, after, 0);
  }

  private void event(String key, String op, String before, String after, long lsn) {
    add(
        key,
        "{'op':'%s','before':%s,'after':%s,'source':{'connector':'postgresql','table':'t','lsn':%d}}"
            .formatted(op, before, after, lsn));
  }

  private void tombstone() {
    records.add(new SinkRecord(name, 0, null, "{\"id\":1}", null, null, records.size()));
  }

  private static String row(String a, String b, int version) {
    return "{'a':'%s','b':'%s','v':%d}".formatted(a, b, version);
  }

  /** Writes the new records with a new task, and returns the documents. */
  private String run(String settings) {
    assertThat(SinkRun.over(records, settings(settings))).isEmpty();
    return request("{ $T { a b v } }");
  }

  @Test
  void givenEveryOrderOfARowsEvents_whenItsLastOneIsADelete_thenNoDocumentRemains() {
    int id = 0;
    for (String order : List.of("2 3 d", "2 d 3", "3 2 d", "3 d 2", "d 2 3", "d 3 2")) {
      String key = "{'id':" + ++id + "}";
      if (id % 2 == 0) {
        event(key, "c", "null", row("x", "x", 1), 0);
      }
      for (String step : order.split(" ", -1)) {
        if (step.equals("d")) {
          event(key, "d", row("x", "x", 3), "null", 0);
        } else {
          event(key, "u", "null", row("x", "x", Integer.parseInt(step)), 0);
        }
      }
    }

    assertThat(run(VERSIONED)).isEqualTo("[]");
  }

  @Test
  void givenChangedFieldsOnly_whenAVersionIsMissed_thenTheNextEventWritesItsValuesAndRelation() {
    String settings = VERSIONED + ";update.fields=changed;relation.fields=no:shop.id";
    request("mutation { create_$TS(input: [{id: 7}, {id: 8}]) { id } }");
    String first = "{'a':'open','b':'none','no':7,'v':1}";
    String second = "{'a':'paid','b':'none','no':8,'v':2}";
    event("c", "null", first);
    event("u", second, "{'a':'paid','b':'urgent','no':8,'v':3}");
    assertThat(run(settings)).isEqualTo("[{'a':'paid','b':'urgent','v':3}]");

    event("u", first, second);
    assertThat(run(settings)).isEqualTo("[{'a':'paid','b':'urgent','v':3}]");
    assertThat(request("{ $T { shop { id } } }")).isEqualTo("[{'shop':{'id':8}}]");
  }

  @Test
  void givenChangedFieldsOnly_whenNoVersionIsMissed_thenAClientsWriteStays() {
    String settings = VERSIONED + ";update.fields=changed";
    event("c", "null", row("open", "none", 1));
    run(settings);
    request("mutation { update_$T(input: {b: \"ours\", v: 2}) { id } }");
    event("u", row("open", "none", 1), row("paid", "none", 2));

    assertThat(run(settings)).isEqualTo("[{'a':'paid','b':'ours','v':2}]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1 4 2 3", "4 3 2 1", "1 3 4 2", "2 4 1 3"})
  void givenPartialRecordsInAnyOrder_thenEachFieldHasItsLatestValue(String order) {
    List<String> rows =
        List.of(row("1", "1", 1), "{'a':'2','v':2}", "{'a':'3','v':3}", "{'b':'4','v':4}");
    for (String version : order.split(" ", -1)) {
      add(KEY, rows.get(Integer.parseInt(version) - 1));
    }

    assertThat(run(VERSIONED)).isEqualTo("[{'a':'3','b':'4','v':4}]");
  }

  @Test
  void givenAnEventThatOmitsALargeValue_whenItsChangeArrivesLate_thenOnlyThatValueIsWritten() {
    event("c", "null", row("1", "1", 1));
    event("u", "null", row("3", "__debezium_unavailable_value", 3));
    run(VERSIONED);
    event("u", "null", row("2", "2", 2));

    assertThat(run(VERSIONED)).isEqualTo("[{'a':'3','b':'2','v':3}]");
  }

  @Test
  void givenAClientsNewerVersion_whenAPartialRecordIsLate_thenItWritesNothing() {
    add(KEY, "{'a':'1','v':1}");
    run(VERSIONED);
    request("mutation { update_$T(input: {b: \"ours\", v: 5}) { id } }");
    add(KEY, "{'b':'2','v':2}");

    assertThat(run(VERSIONED)).isEqualTo("[{'a':'1','b':'ours','v':5}]");
  }

  @Test
  void givenALateDelete_thenNeitherItNorItsTombstoneDeletesButAFurtherTombstoneDoes() {
    event("c", "null", row("x", "x", 3));
    event("d", row("x", "x", 2), "null");
    run(VERSIONED);
    tombstone();
    assertThat(run(VERSIONED)).isEqualTo("[{'a':'x','b':'x','v':3}]");

    tombstone();
    assertThat(run(VERSIONED)).isEqualTo("[]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'id':1}", "{'id':1,'a':'','b':null,'v':0}", "{'a':'','v':1}"})
  void givenADeleteWithOnlyItsKey_thenItsFillersAreNoVersion(String before) {
    event("c", "null", row("x", "x", 3));
    event("d", before, "null");

    assertThat(run(VERSIONED)).isEqualTo("[]");
  }

  @Test
  void givenADeleteWithTheDefaultOfItsVersion_thenItDeletes() {
    var table =
        new DebeziumTable("public", name)
            .columns("id", INT32_SCHEMA)
            .column("v", SchemaBuilder.int32().defaultValue(2).build());

    assertThat(run(table.insert(1, 3).delete(1), VERSIONED)).isEmpty();
    assertThat(request("{ $T { id } }")).isEqualTo("[]");
  }

  @Test
  void givenADeletedRow_whenItIsInsertedAgain_thenItsVersionsBeginAgain() {
    event("c", "null", row("old", "x", 4));
    event("d", row("old", "x", 4), "null");
    tombstone();
    event("c", "null", row("new", "x", 1));
    event("u", "null", row("new", "y", 2));

    assertThat(run(VERSIONED)).isEqualTo("[{'a':'new','b':'y','v':2}]");
  }

  @Test
  void givenPositionsInTheSourcesLog_thenTheyTellALateInsertFromANewRow() {
    event(KEY, "u", "null", row("old", "x", 2), 20);
    event(KEY, "d", row("old", "x", 2), "null", 30);
    event(KEY, "c", "null", row("old", "x", 1), 10);
    assertThat(run(VERSIONED)).isEqualTo("[]");

    event(KEY, "u", "null", row("new", "x", 2), 50);
    assertThat(run(VERSIONED)).isEqualTo("[{'a':'new','b':'x','v':2}]");
  }

  @Test
  void givenANewRowOfADeletedKey_whenEventsOfTheFormerRowAreLate_thenTheyChangeNothing() {
    event(KEY, "c", "null", row("old", "x", 1), 10);
    event(KEY, "d", row("old", "x", 2), "null", 30);
    event(KEY, "c", "null", row("new", "x", 1), 40);
    event(KEY, "u", "null", row("old", "x", 2), 20);
    event(KEY, "d", row("old", "x", 2), "null", 30);
    tombstone();
    assertThat(run(VERSIONED)).isEqualTo("[{'a':'new','b':'x','v':1}]");

    event(KEY, "u", "null", row("new", "y", 2), 50);
    assertThat(run(VERSIONED)).isEqualTo("[{'a':'new','b':'y','v':2}]");
  }

  @Test
  void givenPlainRecordsAfterATombstone_thenOnlyAGreaterVersionReturnsAndAFirstOneIsRejected() {
    add(KEY, row("x", "x", 3));
    tombstone();
    add(KEY, row("late", "x", 2));
    add(KEY, row("late or new", "x", 1));
    assertThat(SinkRun.over(records, settings(VERSIONED)))
        .singleElement()
        .asString()
        .contains("either late or a new row");
    assertThat(request("{ $T { id } }")).isEqualTo("[]");

    add(KEY, row("new", "x", 4));
    assertThat(run(VERSIONED)).isEqualTo("[{'a':'new','b':'x','v':4}]");
  }

  @Test
  void givenADocumentThatAClientHasDeleted_whenAnOlderUpdateArrives_thenItStaysDeleted() {
    event("c", "null", row("x", "x", 3));
    run(VERSIONED);
    request("mutation { delete_$T { id } }");
    event("u", "null", row("late", "x", 2));

    assertThat(run(VERSIONED)).isEqualTo("[]");
  }

  @Test
  void givenKeyChangesInTheWrongOrder_thenTheRowEndsAtItsLastKey() {
    String first = "{'id':1,'a':'x','v':1}";
    String second = "{'id':2,'a':'x','v':2}";
    event("c", "null", first);
    event("u", second, "{'id':1,'a':'x','v':3}");
    event("u", first, second);

    run(VERSIONED + ";primary.key.mode=record_value;primary.key.fields=id");
    assertThat(request("{ $T { id v } }")).isEqualTo("[{'id':1,'v':3}]");
  }

  @Test
  void givenDeletesThatAreRewrittenAsRows_thenTheirVersionsCountToo() {
    String settings = VERSIONED + ";field.exclude.list=__op";
    add(KEY, "{'a':'x','v':3,'__deleted':'false','__op':'c'}");
    add(KEY, "{'a':'x','v':2,'__deleted':'true','__op':'d'}");
    tombstone();
    run(settings);
    assertThat(request("{ $T { deleted v } }")).isEqualTo("[{'deleted':'false','v':3}]");

    add(KEY, "{'a':'y','v':4,'__deleted':'true','__op':'d'}");
    add(KEY, "{'a':'y','v':4,'__deleted':'false','__op':'u'}");
    run(settings);
    assertThat(request("{ $T { a deleted v } }")).isEqualTo("[{'a':'y','deleted':'true','v':4}]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'a':'old','v':5", "'a':null,'v':0"})
  void givenARowThatIsMarkedAsDeleted_whenItIsInsertedAgain_thenItsVersionsBeginAgain(
      String image) {
    add(KEY, "{'a':'old','v':5,'__deleted':'false','__op':'c'}");
    add(KEY, "{" + image + ",'__deleted':'true','__op':'d'}");
    add(KEY, "{'a':'new','v':1,'__deleted':'false','__op':'c'}");
    add(KEY, "{'b':'next','v':2,'__deleted':'false','__op':'u'}");

    run(VERSIONED + ";field.exclude.list=__op");
    assertThat(request("{ $T { a b deleted v } }"))
        .isEqualTo("[{'a':'new','b':'next','deleted':'false','v':2}]");
  }

  @Test
  void givenARowThatIsMarkedAsDeleted_whenAPlainRecordHasAFirstVersion_thenItIsRejected() {
    add(KEY, "{'a':'old','v':5,'__deleted':'true'}");
    add(KEY, "{'a':'late or new','v':1,'__deleted':'false'}");

    assertThat(SinkRun.over(records, settings(VERSIONED)))
        .singleElement()
        .asString()
        .contains("either late or a new row");
  }

  @ParameterizedTest
  @ValueSource(strings = {"c", "r"})
  void givenATopicThatBeginsWithADelete_whenItsKeyIsInsertedLater_thenItIsANewRow(String op) {
    int version = op.equals("c") ? 1 : 3;
    event("d", row("old", "x", 5), "null");
    event(op, "null", row("new", "x", version));

    assertThat(run(VERSIONED)).isEqualTo("[{'a':'new','b':'x','v':" + version + "}]");
  }

  @Test
  void givenAClusterWithLowerPositions_thenOnlyASnapshotWithoutVersionsReturnsADeletedKey() {
    event(KEY, "c", "null", row("old", "x", 5), 800);
    event(KEY, "d", row("old", "x", 5), "null", 900);
    event(KEY, "r", "null", row("new", "x", 1), 10);
    assertThat(run(VERSIONED)).isEqualTo("[]");

    event(KEY, "r", "null", row("new", "x", 1), 20);
    run("delete.enabled=true");
    event(KEY, "u", "null", row("new", "y", 2), 30);
    assertThat(run(VERSIONED)).isEqualTo("[{'a':'new','b':'y','v':2}]");
  }

  @Test
  void givenErasedDocuments_thenTheNodeKeepsNoneOfTheirVersions() {
    add(KEY, row("first", "x", 3));
    tombstone();
    add(KEY, row("second", "x", 4));
    tombstone();
    add("{'id':2}", row("active", "x", 1));
    run(VERSIONED);
    assertThat(versionEntries(shortId())).containsExactly('f', 'r', 'v');

    String query = "{ " + name + "(showDeleted: true, filter: {v: {_ne: 3}}) { _docID } }";
    List<String> docIds =
        node.sendRequest(client -> client.graphql(query, Map.of())).findValuesAsText("_docID");
    node.engine().reclaimer().erase(collectionId(), docIds.stream().map(DocId::new).toList());
    event("d", row("second", "x", 4), "null");
    run(VERSIONED);
    assertThat(versionEntries(shortId())).isEmpty();
  }

  @Test
  void givenATruncatedCollection_thenItsDeletedKeysReturnAndItsDropLeavesNoVersions() {
    add(KEY, row("old", "x", 3));
    tombstone();
    add("{'id':2}", row("active", "x", 1));
    run(VERSIONED);
    int shortId = shortId();

    node.engine().retention().truncate(name, Principal.NODE, true);
    assertThat(versionEntries(shortId)).isEmpty();
    add(KEY, row("reloaded", "x", 2));
    assertThat(run(VERSIONED)).isEqualTo("[{'a':'reloaded','b':'x','v':2}]");

    node.sendRequest(client -> {
      client.removeCollections(List.of(name), true);
      return true;
    });
    assertThat(versionEntries(shortId)).isEmpty();
  }

  private String collectionId() {
    try (Transaction transaction = node.engine().database().begin(true)) {
      return transaction.catalog().requireByName(name).collectionId();
    }
  }

  private int shortId() {
    try (Transaction transaction = node.engine().database().begin(true)) {
      return transaction.catalog().shortId(collectionId());
    }
  }

  /** Returns the types of the stored entries about the versions of a collection's rows. */
  private static List<Character> versionEntries(int shortId) {

    try (Transaction transaction = node.engine().database().begin(true)) {
      return Stream.of('f', 'r', 'v', 'w')
          .flatMap(letter ->
              GroupedTable.byCollection(RecordKind.SINK_VERSION, letter, Codec.BYTES, Codec.BYTES)
                  .of(shortId)
                  .keys(transaction.local())
                  .stream()
                  .map(key -> letter))
          .toList();
    }
  }
}
