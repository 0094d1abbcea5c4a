package io.defradb.fleet.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.fleet.description.Definitions;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Layout;
import io.defradb.fleet.mqtt.MqttSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttReaderTest {
  private static final String FILE =
      """
      name: plants
      schema: |
        type Reading { id: String @generated  site: String  value: Float  n: Int @crdt(type: pncounter) }
        type State @key(fields: ["device"]) { device: String  on: Boolean }
        type Plain { value: Float }
      mqtt:
        broker: %s
        topics: [%s]
      """;

  private static FleetFile parse(String broker, String topics) {
    return FleetFile.parse(FILE.formatted(broker, topics));
  }

  @Test
  void givenPlaceholders_whenTheDescriptionIsDecoded_thenEachDeviceHasItsOwnSource() {
    Layout layout =
        parse(
                "mqtts://${label.broker}",
                "{topic: '${label.site}/+', collection: Reading, value: value, set: {site: '${name}'}}")
            .layout();
    Description description =
        Description.decode(
            new Description(1, layout, new Definitions(List.of(), List.of(), List.of(), 0))
                .encode());

    assertThat(description.layout().mqtt()).isEqualTo(layout.mqtt());
    MqttSource source =
        description.mqtt("device", "pi", Map.of("broker", "b1", "site", "north")).orElseThrow();
    assertThat(MqttSource.address(source.broker()))
        .isEqualTo(new MqttSource.Address("b1", 8883, true));
    assertThat(source.subscriptions()).containsExactly("north/+");
    assertThat(source.topics().get(0).constants()).isEqualTo(Map.of("site", "pi"));
    assertThat(description.mqtt("hub", "hub", Map.of())).isEmpty();
    assertThat(description.problems("device", Map.of("broker", "b1")))
        .singleElement()
        .asString()
        .contains("MQTT", "label site is missing");
    assertThat(description.problems("device", Map.of("broker", "b1", "site", "+")))
        .singleElement()
        .asString()
        .contains("contains + or #");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {topic: a, collection: Plain, value: value} | equal messages would be one document
          {topic: a/+device, collection: State, value: on} | update: true
          {topic: a, collection: State, value: on} | no value to device
          {topic: a/+sit, collection: Reading} | no field "sit"
          {topic: a, collection: Reading, value: n} | no field "n"
          {topic: a/+site, collection: Reading, value: site} | two values
          {topic: a, collection: Reading, time: value} | needs a DateTime
          {topic: a, collection: Readings} | unknown collection
          {topic: a/b+, collection: Reading} | whole level
          {topic: a/#/b, collection: Reading} | last level
          {topic: a, collection: Reading, timeZone: Berlin} | unknown time zone
          {topic: a/+, collection: Reading}, {topic: a/+, ignore: true} | both store and ignore
          {topic: a/+, collection: Reading}, {topic: a/+, collection: Reading} | are equal
          {topic: a, ignore: true} | needs a rule with a collection
          """)
  void givenRulesThatWouldLoseOrDoubleMessages_thenTheFileIsRejectedWithTheLine(
      String topics, String cause) {
    assertThatThrownBy(() -> parse("mqtt://localhost", topics))
        .hasMessageStartingWith("line 8")
        .hasMessageContaining(cause);
  }

  @Test
  void givenAPasswordInTheBrokersUrl_thenTheErrorDoesNotShowIt() {
    assertThatThrownBy(
            () -> parse("mqtt://ann:secret@localhost", "{topic: a, collection: Reading}"))
        .hasMessageContaining("DEFRA_MQTT_PASSWORD")
        .hasMessageNotContaining("secret");
  }
}
