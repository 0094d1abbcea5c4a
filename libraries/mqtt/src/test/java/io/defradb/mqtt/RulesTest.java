package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.yaml.MqttReader;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.wire.Packet;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Several rules on one message, notices of wrong rules, and what a corrected rule repairs. */
class RulesTest {
  private static final String HISTORY =
      "{topic: m/+device, collection: History, fields: {v: v, w: w}, time: at}";
  private static final String LATEST =
      "{topic: m/+device, collection: Latest, fields: {v: v, w: w}, update: true}";

  private final Site site =
      new Site(
          "type History { id: String @generated  device: String  at: DateTime  v: Float  w: Float }"
              + " type Latest { device: String @key  v: Float  w: Float }"
              + " type Last { device: String @key  at: DateTime  v: Float }"
              + " type Pair @key(fields: [\"device\", \"at\"]) { device: String  at: DateTime  v: Float  w: Float }"
              + " type Keyed @key(fields: [\"device\", \"at\"]) { device: String  at: DateTime  v: Float }");
  private final MessageWriter writer = new MessageWriter(site.database(), Principal.ANONYMOUS);
  private Instant now = Instant.parse("2026-07-01T12:00:00Z");
  private MqttSource source;

  private void rules(String... rules) {
    source =
        MqttReader.parse("{broker: mqtt://localhost, topics: [" + String.join(", ", rules) + "]}");
    writer.watch.retain(source.topics());
    writer.retryIfChanged(source, () -> {});
  }

  private Count receive(String topic, String payload) {
    return receive(topic, payload, false);
  }

  private Count receive(String topic, String payload, boolean isRetained) {
    Bytes bytes = Bytes.utf8(payload.replace('\'', '"'));
    now = now.plusSeconds(10);
    List<Count> results = new ArrayList<>();
    var packet = new Packet.Publish(topic, 0, 0, false, isRetained, bytes, bytes.length());
    writer.write(
        source,
        new ArrayList<>(List.of(new Write.Received(packet, new Message(topic, bytes, now)))),
        results::add);
    return results.get(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "unavailable", "{'state':'ON'}", "{'v':'nan'}", "{'v':nan,'w':null}", "[]"})
  void givenNoWantedValue_thenTheMessageIsIgnoredAndNoLoss(String payload) {
    rules(HISTORY);

    assertThat(receive("m/a", payload)).isEqualTo(Count.IGNORED);
    assertThat(site.values("History", "v")).isEmpty();
    assertThat(site.account()).isEmpty();
  }

  @Test
  void givenAnOldAndANewPath_whenTheRuleGetsBoth_thenEveryTopicIsFilledIn() {
    rules(HISTORY);
    receive("m/old", "{'v':1,'w':1}");
    receive("m/new", "{'v':2,'W':2}");

    rules(HISTORY.replace("w: w", "w: [w, W]"));
    receive("m/old", "{'v':3,'w':3}");

    assertThat(site.values("History", "w")).containsExactlyInAnyOrder("[1]", "[2]", "[3]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"at: t, v: V, w: W", "at: T, v: v, w: W"})
  void givenTwoWrongPaths_whenTheyAreCorrectedInTurn_thenTheReadingHasBothValues(String wrong) {
    String rule = "{topic: m/+device, collection: Pair, fields: {%s}}";
    rules(rule.formatted(wrong));
    receive("m/a", "{'t':'2026-07-01T12:00:00Z','v':1,'w':2}");

    rules(rule.formatted("at: t, v: v, w: W"));
    rules(rule.formatted("at: t, v: v, w: w"));

    assertThat(site.values("Pair", "v", "w")).containsExactly("[1,2]");
  }

  @Test
  void givenManyMessagesOfOtherDevices_thenTheyDisplaceNoMessageOfAWrongPath() {
    rules(HISTORY.replace("w: w", "w: W"));
    receive("m/a", "{'v':1,'w':2}");
    String large = "{'text':'" + "x".repeat(60_000) + "'}";
    IntStream.range(0, 300).forEach(i -> receive("m/lamp", large));

    rules(HISTORY);

    assertThat(site.values("History", "v", "w")).containsExactly("[1,2]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void givenAPathThatNoMessageHas_thenOnlyAnOptionalRuleGivesNoNotice(boolean isOptional) {
    rules(HISTORY.replace("time: at", "optional: " + isOptional));

    IntStream.range(0, 10).forEach(i -> receive("m/a", "{'v':1}"));

    assertThat(writer.watch.warnings(now)).hasSize(isOptional ? 0 : 1);
  }

  @Test
  void givenAPathAndTheReceiptForOneTime_thenOnlyAMessageWithoutATimeGetsItsReceipt() {
    rules("{topic: m/+device, collection: Keyed, fields: [at, v], time: at}");

    receive("m/a", "{'at':'2026-07-01T11:00:00Z','v':1}");
    receive("m/a", "{'at':null,'v':2}");

    assertThat(site.values("Keyed", "at", "v"))
        .containsExactlyInAnyOrder("[\"2026-07-01T11:00:00Z\",1]", "[\"2026-07-01T12:00:20Z\",2]");
  }

  @Test
  void givenACorrectedPathAndZone_whenTheKeyChanges_thenNoReadingIsDoubled() {
    String rule =
        "{topic: m/+device, collection: Pair, fields: {at: t, v: v, w: %s}, timeZone: '%s'}";
    rules(rule.formatted("W", "UTC"));
    receive("m/a", "{'t':'2026-07-01 13:00:00','v':1,'w':1}");

    rules(rule.formatted("w", "+01:00"));

    assertThat(site.values("Pair", "v")).hasSize(1);
  }

  @Test
  void givenRetainedMessagesOfOneRow_thenTheyFillOnlyItsEmptyFields() {
    rules(LATEST);
    receive("m/a", "{'v':1}", true);
    receive("m/a", "{'v':0,'w':2}", true);

    assertThat(site.values("Latest", "v")).containsExactly("[1]");
    assertThat(site.values("Latest", "w")).containsExactly("[2]");
  }

  @Test
  void givenABufferedReading_whenTheRuleNamesItsTime_thenTheNewerStateStays() {
    rules("{topic: m/+device, collection: Last, fields: [at, v], update: true, newest: at}");
    receive("m/a", "{'at':'2036-01-01T00:00:00Z','v':0}");
    receive("m/a", "{'at':'2026-07-01T12:00:00Z','v':100}");
    receive("m/a", "{'at':'2026-07-01T11:50:00Z','v':5}");

    assertThat(site.values("Last", "v")).containsExactly("[100]");
  }

  @Test
  void givenArrays_thenEachItemIsAReadingAndAnUnfitItemStopsNoOther() {
    rules(
        "{topic: flat, collection: Keyed, fields: {device: n, at: t, v: v}, epoch: seconds}",
        "{topic: nested, collection: History, each: data.rows, fields: {device: gateway, v: v}}");

    receive(
        "flat",
        "[{'n':'a','t':1767355200,'v':1},{'n':'a','t':1767355200,'v':9},{'n':'b','t':1767355200,'v':2}]");
    receive("nested", "{'gateway':'g','data':{'rows':[{'v':3},{'v':3},{'v':'warm'}]}}");
    writer.retry(source, true, () -> {});

    assertThat(site.values("Keyed", "device", "v"))
        .containsExactlyInAnyOrder("[\"a\",1]", "[\"b\",2]");
    assertThat(site.values("History", "device", "v")).containsExactly("[\"g\",3]", "[\"g\",3]");
    assertThat(writer.rejections(0, 9))
        .extracting(Rejection::reason)
        .satisfiesExactly(
            it -> assertThat(it).contains("same key"),
            it -> assertThat(it).contains("not a number", "Item: 2"));
  }

  @Test
  void givenFiltersThatOverlap_thenTheNarrowerOrElseTheFirstApplies() {
    rules(
        "{topic: 'm/#', collection: History, fields: [v], set: {w: 1}}",
        "{topic: m/a, collection: History, fields: [v], set: {w: 2}}",
        "{topic: +/b, collection: History, fields: [v], set: {w: 3}}");

    Stream.of("m/a", "m/b", "x/b").forEach(topic -> receive(topic, "{'v':0}"));

    assertThat(source.subscriptions()).containsExactly("+/#");
    assertThat(receive("x/y", "{'v':0}")).isEqualTo(Count.IGNORED);
    assertThat(site.values("History", "w")).containsExactlyInAnyOrder("[1]", "[2]", "[3]");
  }

  @Test
  void givenAMistakeInOneOfTwoRules_whenItIsCorrected_thenBothTypesHaveAllMessagesOnce() {
    rules(HISTORY, LATEST.replace("w: w", "nope: w"));
    receive("m/a", "{'v':1,'w':1}");
    receive("m/a", "{'v':2,'w':2}");
    assertThat(site.values("History", "v")).hasSize(2);
    assertThat(writer.mapper(source).problem()).contains("nope");

    source =
        MqttReader.parse("{broker: mqtt://localhost, topics: [" + HISTORY + ", " + LATEST + "]}");
    receive("m/a", "{'v':3}"); // arrives before the retry
    rules(HISTORY, LATEST);

    assertThat(site.values("History", "v")).containsExactlyInAnyOrder("[1]", "[2]", "[3]");
    assertThat(site.values("Latest", "v", "w")).containsExactly("[3,2]");
    assertThat(site.account()).isEmpty();
  }

  @Test
  void givenARenamedPath_whenTheRuleFollows_thenTheNoticeEndsAndTheReadingsGetTheirValues() {
    rules(HISTORY, LATEST);
    IntStream.range(0, 10).forEach(i -> receive("m/a", "{'v':%1$s,'w':%1$s}".formatted(i)));
    IntStream.range(10, 20).forEach(i -> receive("m/a", "{'v':%1$s,'watts':%1$s}".formatted(i)));
    assertThat(writer.watch.warnings(now)).singleElement().asString().contains("no longer have w");

    rules(HISTORY.replace("w: w", "w: watts"), LATEST.replace("w: w", "w: watts"));

    assertThat(writer.watch.warnings(now)).isEmpty();
    assertThat(site.values("History", "v", "w"))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 20).mapToObj("[%1$s,%1$s]"::formatted).toList());
    assertThat(site.values("Latest", "v", "w")).containsExactly("[19,19]");
  }

  @Test
  void givenOnlyAWrongPath_whenItIsCorrectedWithinAWeek_thenTheIgnoredMessagesAreStored() {
    rules("{topic: m/+device, collection: History, fields: {v: valeu}}");
    receive("m/a", "{'value':1}");
    now = now.plus(Duration.ofDays(8));
    receive("m/a", "{'value':2}");
    writer.tidy(now);

    rules("{topic: m/+device, collection: History, fields: {v: value}}");

    assertThat(site.values("History", "v")).containsExactly("[2]");
  }

  @ParameterizedTest
  @CsvSource({
    "3600,1 h after",
    "-7200,2 h before",
    "-1782000000,before 2001",
    "19500,in the future"
  })
  void givenWrongTimes_thenANoticeLastsUntilTheyAreRight(long seconds, String notice) {
    rules("{topic: m/+device, collection: Keyed, fields: [at, v]}");

    IntStream.range(0, 3)
        .forEach(i -> receive("m/a", "{'v':1,'at':'" + now.plusSeconds(seconds) + "'}"));
    assertThat(writer.watch.warnings(now)).singleElement().asString().contains(notice);

    receive("m/a", "{'v':1,'at':'" + now + "'}");
    assertThat(writer.watch.warnings(now)).isEmpty();
  }
}
