package io.defradb.system.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.connect.source.transform.ExtractNewDocumentState;
import io.defradb.connect.source.transform.OutboxRouter;
import io.defradb.connect.source.transform.VerifyCommit;
import io.defradb.multiformats.Cid;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The transforms of the source, in a real worker. */
@Tag("long")
class TransformsSystemTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** An identity that signs nothing in this test. */
  private static final String STRANGER = "did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK";

  private static TestCluster testCluster;

  @BeforeAll
  static void open() throws Exception {
    testCluster = TestCluster.open();
  }

  @Test
  @Proves(
      of = VerifyCommit.class,
      value = {"trusted.signers", "failure.handling.mode"})
  void givenTheCommitFormat_whenVerified_thenEveryCommitProvesItselfAndWhoSignedIt()
      throws Exception {
    String collection = collection("n: Int name: String big: Int");
    mutate(
        "create_%s(input: [{n: 1, name: \"a\", big: 3}, {n: 2, name: \"b\", big: 4}])", collection);
    mutate("update_%s(input: {name: \"again\"})", collection);
    String signer;
    try (Topic events = verified(testCluster.settings.nodeUrl(), collection, Map.of())) {
      List<Topic.Event> all = events.read(4, PATIENCE);
      assertThat(all).extracting(Topic.Event::op).containsExactlyInAnyOrder("c", "c", "u", "u");
      for (Topic.Event event : all) {
        byte[] block = Base64.getDecoder().decode(event.value().path("block").asText());
        String cid = Cid.of(Cid.DAG_CBOR, block).toString();
        assertThat(cid).isEqualTo(event.value().path("cid").asText());
        assertThat(event.value().path("fields"))
            .hasSize(event.value().path("height").asLong() == 1 ? 3 : 1);
      }
      signer = all.get(0).value().path("signer").asText();
      assertThat(signer).startsWith("did:key:");
    }
    Map<String, String> trusting = Map.of("trusted.signers", signer + "," + STRANGER);
    try (Topic events = verified(testCluster.settings.nodeUrl(), collection, trusting)) {
      assertThat(headers(events)).containsEntry("defradb.verified", "true");
    }
    Map<String, String> distrusting =
        Map.of("trusted.signers", STRANGER, "failure.handling.mode", "mark");
    try (Topic events = verified(testCluster.settings.nodeUrl(), collection, distrusting)) {
      assertThat(headers(events))
          .containsEntry("defradb.verified", "false")
          .containsEntry("defradb.verification.fault", signer + " is not trusted");
    }
  }

  @Test
  void givenTheUnsignedCommitsOfKeys_whenVerified_thenTheirSuccessorsProveThem() throws Exception {
    String collection = TestCluster.fresh("Stock");
    testCluster.node.addSchema(
        "type %s @key(fields: [\"id\"]) { id: Int name: String left: Int @crdt(type: pncounter) @default(int: 20) }"
            .formatted(collection));
    mutate("create_%s(input: {id: 1, name: \"a\"})", collection);
    testCluster.node.ingest(
        """
        {"position": {"sink": "%1$s", "clusterId": "c", "topic": "t", "topicId": "i", "partition": 0},
         "operations": [{"op": "upsert",
         "collection": "%1$s", "offset": 0, "key": {"id": 2}, "document": {"name": "b"}}]}
        """
            .formatted(collection)
            .getBytes(StandardCharsets.UTF_8));

    try (Topic events = verified(testCluster.settings.nodeUrl(), collection, Map.of())) {
      // Each document has the commits of its key, of the counter's default and of its values.
      assertThat(events.read(6, PATIENCE))
          .extracting(event -> event.value().path("successors").size())
          .containsExactly(2, 1, 0, 2, 1, 0);
    }
  }

  @Test
  @Proves(of = VerifyCommit.class, value = "signature.required")
  void givenANodeThatSignsNothing_whenVerified_thenItsCommitsPassOnlyWhereNoSignatureIsRequired()
      throws Exception {
    String collection = TestCluster.fresh("Unsigned");
    try (OwnNode node = OwnNode.start(testCluster, "--no-signing")) {
      node.client.addSchema("type " + collection + " { n: Int }");
      node.client.graphql(
          "mutation { create_" + collection + "(input: {n: 1}) { _docID } }", Map.of());
      try (Topic open = verified(node.url, collection, Map.of("signature.required", "false"));
          Topic strict = verified(node.url, collection, Map.of("failure.handling.mode", "mark"))) {
        assertThat(headers(open)).containsEntry("defradb.verified", "true");
        assertThat(headers(strict)).containsEntry("defradb.verification.fault", "it is not signed");
      }
    }
  }

  @Test
  @Proves(
      of = ExtractNewDocumentState.class,
      value = {
        "delete.tombstone.handling.mode",
        "add.fields",
        "add.fields.prefix",
        "add.headers",
        "add.headers.prefix",
        "route.by.field",
        "delete.handling.mode",
        "drop.tombstones",
        "drop.fields.header.name",
        "drop.fields.from.key",
        "drop.fields.keep.schema.compatible"
      })
  void givenTheDocumentsAlone_whenExtractedFromEnvelopes_thenADeleteIsATombstoneOrSaysSo()
      throws Exception {
    String collection = collection("n: Int to: String");
    String routed = TestCluster.fresh("routed");
    mutate("create_%s(input: {n: 0, to: \"" + routed + "\"})", collection);
    Map<String, String> former =
        Map.of(
            "delete.handling.mode", "drop",
            "drop.tombstones", "true",
            "drop.fields.header.name", "x",
            "drop.fields.from.key", "true",
            "drop.fields.keep.schema.compatible", "true");
    assertThatThrownBy(
            () -> testCluster.addSource(collection, through(ExtractNewDocumentState.class, former)))
        .hasMessageContainingAll(former.keySet().toArray(new String[0]))
        .hasMessageContaining("use delete.tombstone.handling.mode");
    String plain =
        testCluster.addSource(collection, through(ExtractNewDocumentState.class, Map.of()));
    testCluster.addSource(
        collection,
        through(
            ExtractNewDocumentState.class,
            Map.of(
                "route.by.field", "to",
                "delete.tombstone.handling.mode", "rewrite",
                "add.fields", "op,source.collection",
                "add.fields.prefix", "of_",
                "add.headers", "op",
                "add.headers.prefix", "x-")));
    try (Topic tombstones = new Topic(testCluster, plain + "." + collection);
        Topic rewritten = new Topic(testCluster, routed)) {
      assertThat(tombstones.read(1, PATIENCE)).hasSize(1);
      assertThat(rewritten.read(1, PATIENCE)).hasSize(1);
      mutate("delete_%s(filter: {n: {_eq: 0}})", collection);
      assertThat(tombstones.read(2, PATIENCE))
          .extracting(event -> String.valueOf(event.value()))
          .containsExactly("{\"n\":0,\"to\":\"" + routed + "\"}", "null");
      String row =
          "{\"n\":0,\"to\":\""
              + routed
              + "\",\"of_op\":\"%s\",\"of_source_collection\":\"%s\",\"__deleted\":\"%s\"}";
      assertThat(rewritten.read(2, PATIENCE))
          .extracting(event -> event.value().toString())
          .containsExactly(
              row.formatted("r", collection, false), row.formatted("d", collection, true));
      assertThat(headers(rewritten)).containsEntry("x-op", "r");
    }
  }

  @Test
  @Proves(
      of = OutboxRouter.class,
      value = {
        "route.by.field",
        "route.topic.replacement",
        "collection.field.event.id",
        "collection.field.event.key",
        "collection.field.event.payload",
        "collection.expand.json.payload",
        "collection.fields.additional.placement",
        "collection.field.event.timestamp",
        "collection.op.invalid.behavior",
        "route.topic.regex",
        "route.tombstone.on.empty.payload"
      })
  void givenAnOutbox_whenItsDocumentsAreRouted_thenTheTopicHasTheirMessages() throws Exception {
    String fields = "kind: String about: String said: JSON ref: String who: String at: DateTime";
    String outbox = collection(fields);
    String topic = TestCluster.fresh("message");
    Instant at = Instant.now().minusSeconds(60).truncatedTo(ChronoUnit.SECONDS);
    testCluster.addSource(
        outbox,
        through(
            OutboxRouter.class,
            Map.ofEntries(
                Map.entry("route.by.field", "kind"),
                Map.entry("route.topic.regex", "an (?<routedByValue>.*)"),
                Map.entry("route.topic.replacement", topic + "-${routedByValue}"),
                Map.entry("route.tombstone.on.empty.payload", "true"),
                Map.entry("collection.field.event.id", "ref"),
                Map.entry("collection.field.event.key", "about"),
                Map.entry("collection.field.event.payload", "said"),
                Map.entry("collection.field.event.timestamp", "at"),
                Map.entry("collection.expand.json.payload", "true"),
                Map.entry("collection.op.invalid.behavior", "error"),
                Map.entry("collection.fields.additional.placement", "who:header:author"))));
    mutate(
        "create_%s(input: {kind: \"an order\", about: \"o17\", said: {sum: 3}, ref: \"m1\", who:"
            + " \"Ann\", at: \""
            + at
            + "\"})",
        outbox);
    try (Topic messages = new Topic(testCluster, topic + "-order")) {
      assertThat(messages.read(1, PATIENCE)).hasSize(1);
      mutate("update_%s(input: {said: {sum: 4}})", outbox);
      mutate("create_%s(input: {kind: \"an order\", about: \"o17\", said: \"\"})", outbox);
      List<Topic.Event> all = messages.read(2, PATIENCE);
      assertThat(all).extracting(message -> message.key().asText()).containsExactly("o17", "o17");
      assertThat(all)
          .extracting(message -> String.valueOf(message.value()))
          .containsExactly("{\"sum\":3}", "null");
      assertThat(messages.letters(1, PATIENCE).get(0).millis()).isEqualTo(at.toEpochMilli());
      assertThat(headers(messages)).containsEntry("id", "m1").containsEntry("author", "Ann");
    }
  }

  @Test
  void givenATextThatKafkaTakesForNoTopic_whenErrorsAreTolerated_thenTheNextMessageIsSent()
      throws Exception {
    String outbox = collection("kind: String aggregateid: String payload: String");
    String topic = TestCluster.fresh("message");
    Map<String, String> settings =
        through(
            OutboxRouter.class,
            Map.of(
                "route.by.field", "kind", "route.topic.replacement", topic + "-${routedByValue}"));
    settings.put("errors.tolerance", "all");
    testCluster.addSource(outbox, settings);
    mutate("create_%s(input: {kind: \"order line\", payload: \"a\"})", outbox);
    mutate("create_%s(input: {kind: \"order\", payload: \"b\"})", outbox);
    try (Topic messages = new Topic(testCluster, topic + "-order")) {
      assertThat(messages.read(1, PATIENCE))
          .extracting(message -> message.value().asText())
          .containsExactly("b");
    }
  }

  @Test
  @Proves(of = OutboxRouter.class, value = "route.topic.check")
  @Proves(of = ExtractNewDocumentState.class, value = "route.topic.check")
  void givenATextThatKafkaTakesForNoTopic_whenALaterTransformRenamesTheTopic_thenItsMessageIsSent()
      throws Exception {
    String outbox = collection("kind: String aggregateid: String payload: String");
    mutate("create_%s(input: {kind: \"order line\", payload: \"a\"})", outbox);
    for (Class<?> transform : List.of(OutboxRouter.class, ExtractNewDocumentState.class)) {
      String topic = TestCluster.fresh("message");
      Map<String, String> settings =
          through(transform, Map.of("route.by.field", "kind", "route.topic.check", "false"));
      settings.put("transforms", "it,short");
      settings.put("transforms.short.type", "org.apache.kafka.connect.transforms.RegexRouter");
      settings.put("transforms.short.regex", ".*order line");
      settings.put("transforms.short.replacement", topic);
      testCluster.addSource(outbox, settings);
      try (Topic messages = new Topic(testCluster, topic)) {
        assertThat(messages.read(1, PATIENCE)).hasSize(1);
      }
    }
  }

  /** Returns the topic of a source that sends commits through {@link VerifyCommit}. */
  private static Topic verified(String node, String collection, Map<String, String> settings)
      throws Exception {
    Map<String, String> all = through(VerifyCommit.class, settings);
    all.put("defradb.url", node);
    all.put("output.format", "commit");
    return new Topic(testCluster, testCluster.addSource(collection, all) + "." + collection);
  }

  /** Returns a connector's settings for one transform. */
  private static Map<String, String> through(Class<?> transform, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>();
    all.put("transforms", "it");
    all.put("transforms.it.type", transform.getName());
    settings.forEach((key, value) -> all.put("transforms.it." + key, value));
    return all;
  }

  /** Returns the headers of the first record. */
  private static Map<String, String> headers(Topic topic) {
    return topic.letters(1, PATIENCE).get(0).headers();
  }

  private static String collection(String fields) throws Exception {
    String name = TestCluster.fresh("Thing");
    testCluster.node.addSchema("type " + name + " { " + fields + " }");
    return name;
  }

  /** Runs a mutation. {@code %s} stands for the collection. */
  private static void mutate(String mutation, String collection) throws Exception {
    testCluster.node.graphql(
        "mutation { " + mutation.formatted(collection) + " { _docID } }", Map.of());
  }
}
