package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.acp.Principal;
import io.defradb.fleet.yaml.MqttReader;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.wire.Packet;
import io.defradb.multiformats.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Payloads in the forms that common devices send, and the documents that they become. */
class PayloadsTest {
  private static final Instant NOW = Instant.parse("2026-10-25T01:30:05Z");

  private final Site site =
      new Site(
          "type T { id: String @generated  device: String  channel: Int  power: Float  on: Boolean  at: DateTime  text: String  raw: Blob  json: JSON }"
              + " type K @key(fields: [\"device\", \"at\"]) { device: String  at: DateTime  power: Float }");

  private final MessageWriter writer = new MessageWriter(site.database(), Principal.ANONYMOUS);

  private void receive(String rule, String topic, String payload) {
    Bytes bytes = Bytes.wrap(payload.getBytes(StandardCharsets.UTF_8));
    var packet = new Packet.Publish(topic, 1, 1, false, false, bytes, bytes.length());
    writer.write(
        MqttReader.parse("broker: mqtt://localhost\ntopics:\n  - {" + rule + "}"),
        new ArrayList<>(List.of(new Write.Received(packet, new Message(topic, bytes, NOW)))),
        result -> {});
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          topic: tele/+device/SENSOR, timeZone: Europe/Berlin, fields: {at: Time, power: ENERGY.Power} | tele/plug/SENSOR | {"Time":"2026-01-31T12:00:00","ENERGY":{"Total":3.185,"Power":47}} | device at power | ["plug","2026-01-31T11:00:00Z",47]
          topic: t, timeZone: Europe/Berlin | t | {"at":"2026-10-25T02:30:00"} | at | ["2026-10-25T01:30:00Z"]
          topic: z2m/#device, epoch: milliseconds, fields: {at: last_seen, text: state} | z2m/hall/lamp | {"last_seen":1700000000123,"linkquality":87,"state":"ON"} | device at text | ["hall/lamp","2023-11-14T22:13:20.123Z","ON"]
          topic: +device/events/rpc, epoch: seconds, fields: {at: params.ts, power: "params.switch:0.apower"} | shelly/events/rpc | {"params":{"ts":1700000000.04,"switch:0":{"apower":8.9}}} | at power | ["2023-11-14T22:13:20.04Z",8.9]
          topic: shellies/+device/relay/+channel, value: on | shellies/a/relay/0 | off | channel on | [0,false]
          topic: t, value: power, time: at, set: {channel: 7} | t | ` 21.50 ` | power at channel | [21.5,"2026-10-25T01:30:05Z",7]
          topic: t, fields: [power, on, channel, text] | t | {"power":"317.25","on":"ON","channel":"7","text":1.50} | power on channel text | [317.25,true,7,"1.50"]
              topic: t | t | {"power":"21,5","on":1,"at":"2026-01-10 22:55:31.5+0100"} | power on at | [21.5,true,"2026-01-10T22:55:31.5+01:00"]
              topic: t, timeZone: "+01:00" | t | {"power":nan,"channel":1,"at":"2026/07/10 12:00"} | power at | [null,"2026-07-10T11:00:00Z"]
              topic: t, value: text | t | ` 007 ` | text | [" 007 "]
          topic: t, value: raw | t | ab | raw | ["6162"]
          topic: t, value: json | t | {"a":[1,null]} | json | [{"a":[1,null]}]
          topic: t, fields: {power: a.b.1, channel: c.d} | t | {"a":{"b":[1,2]},"c.d":3} | power channel | [2,3]
          topic: t | t | \uFEFF{"channel":9007199254740993} | channel | [9007199254740993]
          """)
  void givenAPayloadThatFits_thenItsValuesAreStored(
      String rule, String topic, String payload, String fields, String expected) {
    receive(rule + ", collection: T", topic, payload);
    assertThat(writer.rejections(0, 1)).isEmpty();
    assertThat(site.values("T", fields.split(" "))).containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          topic: t | t | {"at":"2026-01-31T12:00:00"} | timeZone
          topic: t, timeZone: Europe/Berlin | t | {"at":"2026-03-29T02:30:00"} | does not exist
          topic: t, timeZone: Europe/Berlin | t | {"at":"2026-10-25T02:05:00"} | occurs twice
          topic: t | t | {"at":1700000000} | epoch
          topic: t, epoch: seconds | t | {"at":1700000000123} | too late
          topic: t | t | {"at":"01/02/2026 12:00:00Z"} | begins with its year
          topic: t | t | {"power":9007199254740993} | power
          topic: t | t | 21.5 | not a JSON object
          topic: t, value: power | t | 1,234 | thousands or a fraction

          topic: t, value: channel | t | 1.5 | the field is an Int
          topic: t, value: on | t | toggle | on
          topic: t/+channel, value: power | t/x | 1 | channel
          topic: t/+device | t/a | {"device":"b"} | another value

          """)
  void givenAPayloadThatDoesNotFit_thenItIsKeptWithTheCause(
      String rule, String topic, String payload, String cause) {
    receive(rule + ", collection: T", topic, payload);
    assertThat(site.values("T", "id")).isEmpty();
    assertThat(writer.rejections(0, 2))
        .singleElement()
        .satisfies(kept -> {
          assertThat(kept.reason()).contains(cause);
          assertThat(kept.payload().toUtf8()).isEqualTo(payload);
        });
  }

  @Test
  void givenOneTimeWithTwoOffsets_whenItIsInTheKey_thenBothMessagesAreOneDocument() {
    receive(
        "topic: t/+device, collection: K",
        "t/a",
        "{\"at\":\"2026-01-31T13:00:00+01:00\",\"power\":1}");
    receive(
        "topic: t/+device, collection: K", "t/a", "{\"at\":\"2026-01-31T12:00:00Z\",\"power\":1}");
    assertThat(writer.rejections(0, 1)).isEmpty();
    assertThat(site.values("K", "at", "power")).containsExactly("[\"2026-01-31T12:00:00Z\",1]");
  }
}
