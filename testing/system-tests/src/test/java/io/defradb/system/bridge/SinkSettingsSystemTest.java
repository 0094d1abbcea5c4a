package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.quickstart.server.QuickstartException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Effects of the sink's settings, each in the distributed worker. */
@Tag("long")
class SinkSettingsSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static TestCluster testCluster;

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"defradb.encrypt", "defradb.encrypt.fields"})
  void givenEncryption_whenSunk_thenNoBlockShowsAValueThatIsToBeHidden() throws Exception {
    String clear = collection("name: String town: String");
    String whole = collection("name: String town: String");
    String some = collection("name: String town: String");
    try (Topic topic = topic()) {
      testCluster.addSink(topic.name(), clear, Map.of());
      testCluster.addSink(topic.name(), whole, Map.of("defradb.encrypt", "true"));
      testCluster.addSink(topic.name(), some, Map.of("defradb.encrypt.fields", "town"));
      topic.write("{\"id\":\"a\"}", "{\"name\":\"Mata Hari\",\"town\":\"Leeuwarden\"}");
      topic.flush();
      for (String collection : List.of(clear, whole, some)) {
        awaitRows(collection, "town", Map.of("a", "Leeuwarden"));
      }
      assertThat(blocks(clear)).contains("Mata Hari").contains("Leeuwarden");
      assertThat(blocks(whole)).doesNotContain("Mata Hari").doesNotContain("Leeuwarden");
      assertThat(blocks(some)).contains("Mata Hari").doesNotContain("Leeuwarden");
    }
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"field.name.adjustment.mode", "update.fields", "version.field"})
  void givenTwoTopicsWithSettingsOfTheirOwn_thenEachIsWrittenByThem() throws Exception {
    String guarded = collection("name: String v: Int");
    String partial = collection("name: String home_town: String");
    try (Topic first = topic();
        Topic second = topic()) {
      String own = "topic.override." + second.name() + ".";
      testCluster.addSink(
          first.name() + "," + second.name(),
          guarded,
          Map.of(
              "topic.override." + first.name() + ".version.field", "v",
              own + "collection.name.format", partial,
              own + "update.fields", "changed",
              own + "field.name.adjustment.mode", "avro"));
      first.write("{\"id\":\"a\"}", "{\"name\":\"new\",\"v\":2}");
      first.write("{\"id\":\"a\"}", "{\"name\":\"late\",\"v\":1}");
      first.write("{\"id\":\"b\"}", "{\"name\":\"last\",\"v\":1}");
      second.write("{\"id\":\"a\"}", "{\"name\":\"ours\"}");
      second.write(
          "{\"id\":\"a\"}",
          """
          {"op": "u", "source": {}, "before": {"name": "theirs", "home town": "Rome"},
           "after": {"name": "theirs", "home town": "Bonn"}}
          """);
      first.flush();
      second.flush();

      awaitRows(guarded, "name", Map.of("a", "new", "b", "last"));
      awaitRows(partial, "home_town", Map.of("a", "Bonn"));
      awaitRows(partial, "name", Map.of("a", "ours"));
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "truncate.enabled")
  void givenATruncateEvent_whenItIsEnabled_thenOnlyLaterRecordsRemain() throws Exception {
    String collection = collection("name: String");
    try (Topic topic = topic()) {
      testCluster.addSink(topic.name(), collection, Map.of("truncate.enabled", "true"));
      topic.write("{\"id\":\"a\"}", "{\"name\":\"before\"}");
      topic.write("{}", "{\"op\":\"t\",\"source\":{},\"ts_ms\":1}");
      topic.write("{\"id\":\"b\"}", "{\"name\":\"after\"}");
      topic.flush();

      awaitRows(collection, "name", Map.of("b", "after"));
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "logical.types.enabled")
  void givenARecordWithASchema_whenLogicalTypesAreEnabled_thenItsFieldHasTheColumnsType()
      throws Exception {
    String collection = collection("n: Int");
    try (Topic topic = topic()) {
      testCluster.addSink(
          topic.name(),
          collection,
          Map.of(
              "logical.types.enabled",
              "true",
              "value.converter",
              "org.apache.kafka.connect.json.JsonConverter",
              "value.converter.schemas.enable",
              "true"));
      topic.write(
          "{\"id\":\"a\"}",
          """
          {"schema": {"type": "struct", "fields": [{"field": "n", "type": "int16"}]}, "payload": {"n": 7}}
          """);
      topic.flush();

      awaitRows(collection, "n", Map.of("a", "7"));
      assertThat(testCluster.node.collection(collection).at("/version/LogicalTypes"))
          .hasToString("[{\"Name\":\"n\",\"Type\":\"smallint\"}]");
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "insert.mode")
  void givenInsertMode_whenAKeyComesTwice_thenTheSecondIsADeadLetterWithTheNodesAnswer()
      throws Exception {
    String inserted = collection("name: String");
    String updated = collection("name: String");
    try (Topic topic = topic();
        Topic dead = topic();
        Topic unknown = topic()) {
      testCluster.addSink(topic.name(), inserted, tolerant(dead, Map.of("insert.mode", "insert")));
      testCluster.addSink(
          topic.name(), updated, tolerant(unknown, Map.of("insert.mode", "update")));
      topic.write("{\"id\":\"a\"}", "{\"name\":\"first\"}");
      topic.write("{\"id\":\"a\"}", "{\"name\":\"second\"}");
      topic.flush();
      List<Topic.Letter> letters = dead.letters(1, PATIENCE);
      assertThat(letters).hasSize(1);
      assertThat(letters.get(0).headers().get("__connect.errors.exception.message"))
          .contains("a document with the given ID already exists")
          .contains("DOCUMENT_EXISTS");
      assertThat(letters.get(0).headers()).containsEntry("__connect.errors.offset", "1");
      awaitRows(inserted, "name", Map.of("a", "first"));
      assertThat(unknown.letters(2, PATIENCE))
          .hasSize(2)
          .allSatisfy(letter ->
              assertThat(letter.headers().get("__connect.errors.exception.message"))
                  .contains("DOCUMENT_NOT_FOUND"));
    }
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"primary.key.mode", "primary.key.fields"})
  void givenOtherKeys_whenSunk_thenValueFieldsOrTheRecordsPlaceMakeTheDocument() throws Exception {
    String byValue = collection("name: String");
    String byPlace = collection("name: String t: String p: Int o: Int");
    try (Topic topic = topic()) {
      testCluster.addSink(
          topic.name(),
          byValue,
          Map.of("primary.key.mode", "record_value", "primary.key.fields", "id"));
      testCluster.addSink(
          topic.name(),
          byPlace,
          Map.of(
              "primary.key.mode", "kafka",
              "primary.key.fields", "t,p,o",
              "delete.enabled", "false"));
      topic.write("{\"x\":1}", "{\"id\":\"a\",\"name\":\"first\"}");
      topic.write("{\"x\":1}", "{\"id\":\"a\",\"name\":\"second\"}");
      topic.flush();
      awaitRows(byValue, "name", Map.of("a", "second"));
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(rows("{ " + byPlace + " { t p o name } }", byPlace))
                  .containsExactlyInAnyOrder(
                      "{\"name\":\"first\",\"o\":0,\"p\":0,\"t\":\"" + topic.name() + "\"}",
                      "{\"name\":\"second\",\"o\":1,\"p\":0,\"t\":\"" + topic.name() + "\"}"));
    }
  }

  @Test
  void givenDocIdKeys_whenSunk_thenDocumentsMadeElsewhereAreUpdatedAndDeleted() throws Exception {
    String collection = collection("name: String");
    JsonNode created =
        testCluster.node.graphql(
            "mutation { create_"
                + collection
                + "(input: [{id: \"a\", name: \"old\"}, {id: \"b\", name: \"old\"}]) { _docID id }"
                + " }",
            Map.of());
    Map<String, String> docIds = new TreeMap<>();
    created
        .elements()
        .next()
        .forEach(row -> docIds.put(row.path("id").asText(), row.path("_docID").asText()));
    try (Topic topic = topic()) {
      testCluster.addSink(
          topic.name(),
          collection,
          Map.of(
              "primary.key.mode", "docid",
              "insert.mode", "update",
              "primary.key.fields", ""));
      topic.write("{\"docID\":\"" + docIds.get("a") + "\"}", "{\"name\":\"new\"}");
      topic.write("{\"docID\":\"" + docIds.get("b") + "\"}", null);
      topic.flush();
      awaitRows(collection, "name", Map.of("a", "new"));
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "delete.enabled")
  void givenNoDeletes_whenATombstoneComes_thenTheDocumentStays() throws Exception {
    String collection = collection("name: String");
    try (Topic topic = topic()) {
      testCluster.addSink(topic.name(), collection, Map.of("delete.enabled", "false"));
      topic.write("{\"id\":\"a\"}", "{\"name\":\"kept\"}");
      topic.write("{\"id\":\"a\"}", null);
      topic.write("{\"id\":\"b\"}", "{\"name\":\"later\"}");
      topic.flush();
      awaitRows(collection, "name", Map.of("a", "kept", "b", "later"));
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "primary.key.match")
  void givenDocumentsThatWereNotMadeByASink_whenMatchedByIndex_thenTheyAreUpdated()
      throws Exception {
    String collection = TestCluster.fresh("Indexed");
    testCluster.node.addSchema(
        "type " + collection + " { id: String @index(unique: true) name: String }");
    testCluster.node.graphql(
        "mutation { create_" + collection + "(input: {id: \"a\", name: \"old\"}) { _docID } }",
        Map.of());
    try (Topic topic = topic()) {
      testCluster.addSink(topic.name(), collection, Map.of("primary.key.match", "index"));
      topic.write("{\"id\":\"a\"}", "{\"name\":\"new\"}");
      topic.flush();
      awaitRows(collection, "name", Map.of("a", "new"));
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "binary.handling.mode")
  void givenBytesAsBase64_whenTheSettingSaysSo_thenABlobHoldsThem() throws Exception {
    String collection = collection("raw: Blob");
    try (Topic topic = topic()) {
      testCluster.addSink(topic.name(), collection, Map.of("binary.handling.mode", "base64"));
      topic.write("{\"id\":\"a\"}", "{\"raw\":\"aGVsbG8=\"}");
      topic.flush();
      awaitRows(collection, "raw", Map.of("a", "68656c6c6f"));
    }
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"unavailable.value.placeholder", "collection.shared"})
  void givenAPlaceholderAndASharedCollection_whenSunk_thenValuesStayAndKeysMayDiffer()
      throws Exception {
    String collection = collection("name: String part: Int");
    try (Topic topic = topic()) {
      testCluster.addSink(
          topic.name(),
          collection,
          Map.of("unavailable.value.placeholder", "?", "collection.shared", "true"));
      topic.write("{\"id\":\"a\"}", "{\"name\":\"large\"}");
      topic.write("{\"id\":\"a\"}", "{\"name\":\"?\"}");
      topic.write("{\"id\":\"b\",\"part\":1}", "{\"name\":\"other\"}");
      topic.flush();
      awaitRows(collection, "name", Map.of("a", "large", "b", "other"));
    }
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"field.rename", "field.include.list", "field.exclude.list"})
  void givenNamesAndSelections_whenSunk_thenOnlyWhatIsRequestedArrivesUnderItsNewName()
      throws Exception {
    String collection = collection("name: String note: String");
    try (Topic topic = topic()) {
      testCluster.addSink(
          topic.name(),
          collection,
          Map.of(
              "field.rename", "no:id,title:name",
              "field.include.list", "name,note",
              "field.exclude.list", "note"));
      topic.write("{\"no\":\"a\"}", "{\"title\":\"first\",\"note\":\"x\",\"other\":1}");
      topic.flush();
      awaitRows(collection, "name", Map.of("a", "first"));
      assertThat(rows("{ " + collection + " { note } }", collection))
          .containsExactly("{\"note\":null}");
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "json.null.as.null")
  void givenAJsonNull_whenItIsAcceptedAsNull_thenTheRecordIsWritten() throws Exception {
    String collection = collection("terms: JSON");
    try (Topic topic = topic()) {
      testCluster.addSink(
          topic.name(),
          collection,
          Map.of(
              "json.null.as.null",
              "true",
              "value.converter",
              "org.apache.kafka.connect.json.JsonConverter",
              "value.converter.schemas.enable",
              "true"));
      topic.write(
          "{\"id\":\"a\"}",
          """
          {"payload":{"terms":"null"},"schema":{"type":"struct",
          "fields":[{"field":"terms","type":"string","name":"io.debezium.data.Json"}]}}
          """);
      topic.flush();
      awaitRows(collection, "terms", Map.of("a", "null"));
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "relation.fields")
  void givenKeysOfRelatedDocuments_whenSunk_thenTheRelationHoldsWhicheverComesFirst()
      throws Exception {
    String customer = TestCluster.fresh("Customer");
    String order = TestCluster.fresh("Order");
    testCluster.node.addSchema(
        "type "
            + customer
            + " { id: String name: String orders: ["
            + order
            + "] } type "
            + order
            + " { id: String what: String customer: "
            + customer
            + " }");
    try (Topic orders = topic();
        Topic customers = topic()) {
      testCluster.addSink(
          orders.name(), order, Map.of("relation.fields", "customer_no:customer.id"));
      orders.write("{\"id\":\"o1\"}", "{\"what\":\"tea\",\"customer_no\":7}"); // a number here
      orders.flush();
      awaitRows(order, "what", Map.of("o1", "tea"));
      testCluster.addSink(customers.name(), customer, Map.of());
      customers.write("{\"id\":\"7\"}", "{\"name\":\"Ann\"}"); // and a text there
      customers.flush();
      await()
          .atMost(PATIENCE)
          .untilAsserted(() ->
              assertThat(rows("{ " + customer + " { name orders { what } } }", customer))
                  .containsExactly("{\"name\":\"Ann\",\"orders\":[{\"what\":\"tea\"}]}"));
    }
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"auto.create", "schema.evolution"})
  void givenACollectionThatIsMissing_whenItMayBeCreatedAndGrow_thenItTakesEveryRecord()
      throws Exception {
    String collection = TestCluster.fresh("Grown");
    try (Topic topic = topic()) {
      testCluster.addSink(
          topic.name(),
          collection,
          Map.of("auto.create", "true", "schema.evolution", "basic", "tasks.max", "2"));
      topic.write("{\"id\":\"a\"}", "{\"name\":\"first\",\"n\":1}");
      topic.write(
          "{\"id\":\"b\"}", "{\"name\":\"second\",\"tags\":[\"x\",\"y\"],\"where\":{\"x\":1}}");
      topic.write("{\"id\":\"a\"}", null);
      topic.write("{\"id\":\"a\"}", "{\"name\":\"again\"}");
      topic.flush();
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .untilAsserted(() ->
              assertThat(
                      rows(
                          "{ " + collection + " { id name n tags where generation } }", collection))
                  .containsExactlyInAnyOrder(
                      "{\"generation\":1,\"id\":\"a\",\"n\":null,\"name\":\"again\","
                          + "\"tags\":null,\"where\":null}",
                      "{\"generation\":null,\"id\":\"b\",\"n\":null,\"name\":\"second\","
                          + "\"tags\":[\"x\",\"y\"],\"where\":{\"x\":1}}"));
    }
  }

  @Test
  @Proves(of = DefraSinkConnector.class, value = "defradb.position.adopt")
  void givenATopicCreatedAgain_whenTheSinkComesBack_thenItRefusesUntilItIsAskedToTakeItOver()
      throws Exception {
    givenATopicMadeAnew(Map.of(), "the record at the stored position is different");
  }

  @Test
  void givenATopicCreatedAgain_whenTheClusterIsQueried_thenItsIdsShowIt() throws Exception {
    givenATopicMadeAnew(
        Map.of("admin.bootstrap.servers", testCluster.settings.kafkaAddress()), "topic id");
  }

  private static void givenATopicMadeAnew(Map<String, String> more, String reason)
      throws Exception {
    String collection = collection("name: String");
    String name = TestCluster.fresh("remade");
    String sink;
    try (Topic topic = Topic.create(testCluster, name, 1)) {
      sink = testCluster.addSink(name, collection, more);
      topic.write("{\"id\":\"a\"}", "{\"name\":\"old\"}");
      topic.write("{\"id\":\"b\"}", "{\"name\":\"old\"}");
      topic.flush();
      awaitRows(collection, "name", Map.of("a", "old", "b", "old"));
    }
    stop(sink);
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", testCluster.settings.kafkaAddress()))) {
      String group = "connect-" + sink;
      await() // a consumer that requests a deleted topic would create it again
          .atMost(PATIENCE)
          .until(() ->
              admin
                  .describeConsumerGroups(List.of(group))
                  .all()
                  .get(60, TimeUnit.SECONDS)
                  .get(group)
                  .members()
                  .isEmpty());
      admin.deleteTopics(List.of(name)).all().get(60, TimeUnit.SECONDS);
      await()
          .atMost(PATIENCE)
          .until(() -> !admin.listTopics().names().get(60, TimeUnit.SECONDS).contains(name));
    }
    try (Topic topic = Topic.create(testCluster, name, 1)) {
      topic.write("{\"id\":\"c\"}", "{\"name\":\"new\"}");
      topic.write("{\"id\":\"d\"}", "{\"name\":\"new\"}");
      topic.write("{\"id\":\"e\"}", "{\"name\":\"new\"}");
      topic.flush();
      testCluster.connect.call("PUT", "/connectors/" + sink + "/resume", "");
      await().atMost(PATIENCE).until(() -> failure(sink).contains(reason));
      assertThat(rows("{ " + collection + " { id } }", collection)).hasSize(2);
      Map<String, String> settings = new TreeMap<>(testCluster.sinkSettings(name, collection));
      settings.putAll(more);
      settings.put("defradb.position.adopt", "true");
      testCluster.connect.put(sink, settings);
      awaitRows(
          collection, "name", Map.of("a", "old", "b", "old", "c", "new", "d", "new", "e", "new"));
    }
  }

  @Test
  void givenOffsetsSetByHand_whenTheyGoBack_thenTheReasonIsReported_elseTheNodesPositionFollows()
      throws Exception {
    String collection = collection("name: String");
    try (Topic topic = topic()) {
      String sink = testCluster.addSink(topic.name(), collection, Map.of());
      for (String id : List.of("a", "b")) {
        topic.write("{\"id\":\"" + id + "\"}", "{\"name\":\"x\"}");
      }
      topic.flush();
      awaitRows(collection, "name", Map.of("a", "x", "b", "x"));
      stop(sink);
      awaitPatched(sink, topic, 0, "would count increments twice");
      for (String id : List.of("c", "d", "e")) {
        topic.write("{\"id\":\"" + id + "\"}", "{\"name\":\"x\"}");
      }
      topic.flush();
      awaitPatched(sink, topic, 4, "altered");
      testCluster.connect.call("PUT", "/connectors/" + sink + "/resume", "");
      awaitRows(collection, "name", Map.of("a", "x", "b", "x", "e", "x"));
    }
  }

  /** Waits until the changed settings are in use, because the old tasks may still be ending. */
  private static void awaitPatched(String sink, Topic topic, long offset, String answer) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> assertThat(patchOffset(sink, topic, offset)).contains(answer));
  }

  private static String patchOffset(String sink, Topic topic, long offset) {
    return testCluster.connect.call(
        "PATCH",
        "/connectors/" + sink + "/offsets",
        "{\"offsets\":[{\"partition\":{\"kafka_topic\":\""
            + topic.name()
            + "\",\"kafka_partition\":0},\"offset\":{\"kafka_offset\":"
            + offset
            + "}}]}");
  }

  @Test
  void givenALoopFromANodeToItself_whenADocumentChangesQuickly_thenItSettles() throws Exception {
    String collection = collection("name: String");
    create(collection, "z", "last");
    String source = testCluster.addSource(collection, Map.of());
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      assertThat(events.read(1, PATIENCE)).hasSize(1); // later changes are read from the feed
    }
    testCluster.addSink(
        source + "." + collection,
        collection,
        Map.of("primary.key.mode", "record_value", "primary.key.fields", "id"));
    create(collection, "a", "0");
    for (int i = 1; i <= 20; i++) {
      testCluster.node.graphql(
          "mutation { update_"
              + collection
              + "(filter: {id: {_eq: \"a\"}}, input: {name: \""
              + i
              + "\"}) { _docID } }",
          Map.of());
    }
    try (Topic events = new Topic(testCluster, source + "." + collection)) {
      assertThat(events.read(22, PATIENCE)).as("no event more than changes").hasSize(22);
    }
    awaitRows(collection, "name", Map.of("a", "20", "z", "last"));
  }

  private static void create(String collection, String id, String name) throws Exception {
    testCluster.node.graphql(
        "mutation { create_"
            + collection
            + "(input: {id: \""
            + id
            + "\", name: \""
            + name
            + "\"}) { _docID } }",
        Map.of());
  }

  @Test
  void givenAWrongKey_whenASinkIsToHaveIt_thenItIsRefusedAtOnceAndNotShown() {
    assertThatThrownBy(
            () -> testCluster.addSink("none", "None", Map.of("defradb.identity.key", "no key")))
        .isInstanceOf(QuickstartException.class)
        .hasMessageContaining("defradb.identity.key")
        .hasMessageNotContaining("no key");
  }

  @Test
  @Proves(
      of = DefraSinkConnector.class,
      value = {"use.reduction.buffer", "collection.name.format"})
  void givenManyEventsOfOneDocument_whenReducedAndNamedByTheirSource_thenItHasFewCommits()
      throws Exception {
    String collection = collection("n: Int m: Int");
    try (Topic topic = topic()) {
      for (int n = 0; n < 400; n++) {
        topic.write(
            "{\"id\":\"a\"}",
            "{\"op\":\"u\",\"source\":{\"table\":\""
                + collection
                + "\"},\"after\":{\""
                + (n % 2 == 0 ? "n" : "m")
                + "\":"
                + n
                + "}}");
      }
      topic.flush();
      testCluster.addSink(
          topic.name(),
          "${source.table}",
          Map.of("use.reduction.buffer", "true", "consumer.override.max.poll.records", "400"));
      awaitRows(collection, "n", Map.of("a", "398"));
      awaitRows(collection, "m", Map.of("a", "399"));
      JsonNode page = testCluster.node.call("GET", "/changes?collections=" + collection, null);
      assertThat(page.path("results")).hasSizeBetween(1, 40);
    }
  }

  private static Map<String, String> tolerant(Topic dead, Map<String, String> more) {
    Map<String, String> settings = new TreeMap<>(more);
    settings.put("errors.tolerance", "all");
    settings.put("errors.deadletterqueue.topic.name", dead.name());
    settings.put("errors.deadletterqueue.topic.replication.factor", "1");
    settings.put("errors.deadletterqueue.context.headers.enable", "true");
    return settings;
  }

  private static void stop(String sink) {
    testCluster.connect.call("PUT", "/connectors/" + sink + "/stop", "");
    await()
        .atMost(PATIENCE)
        .until(() ->
            testCluster
                .connect
                .call("GET", "/connectors/" + sink + "/status", "")
                .contains("STOPPED"));
  }

  private static String failure(String sink) throws Exception {
    JsonNode status =
        new ObjectMapper()
            .readTree(testCluster.connect.call("GET", "/connectors/" + sink + "/status", ""));
    return status.at("/tasks/0/trace").asText();
  }

  private static Topic topic() throws Exception {
    return Topic.create(testCluster, TestCluster.fresh("records"), 1);
  }

  private static String collection(String fields) throws Exception {
    String name = TestCluster.fresh("Thing");
    testCluster.node.addSchema("type " + name + " { id: String " + fields + " }");
    return name;
  }

  private static void awaitRows(String collection, String field, Map<String, String> expected) {
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          Map<String, String> values = new TreeMap<>();
          testCluster
              .documents(collection, "id " + field)
              .forEach(row -> values.put(row.path("id").asText(), row.path(field).asText()));
          assertThat(values).isEqualTo(new TreeMap<>(expected));
        });
  }

  private static List<String> rows(String query, String collection) throws Exception {
    List<String> rows = new java.util.ArrayList<>();
    testCluster
        .node
        .graphql(query, Map.of())
        .path(collection)
        .forEach(row -> rows.add(row.toString()));
    return rows;
  }

  /** Returns the bytes of all commits of a collection, as far as they are text. */
  private static String blocks(String collection) throws Exception {
    var text = new StringBuilder();
    JsonNode page =
        testCluster.node.call(
            "GET", "/changes?include=block,fields&collections=" + collection, null);
    page.path("results").forEach(entry -> collect(entry, text));
    assertThat(text).isNotEmpty();
    return text.toString();
  }

  private static void collect(JsonNode node, StringBuilder text) {
    node.properties()
        .forEach(member -> {
          if (member.getKey().equals("block") && member.getValue().isTextual()) {
            text.append(
                new String(
                    Base64.getDecoder().decode(member.getValue().asText()),
                    StandardCharsets.ISO_8859_1));
          }
        });
    node.forEach(child -> collect(child, text));
  }
}
