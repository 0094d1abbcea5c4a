package io.defradb.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.yaml.MqttReader;
import io.defradb.mqtt.wire.Credentials;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;

/** A database in memory, with short forms of its content. */
final class Site {
  private final Replica replica;

  Site(String sdl) {
    replica = new Replica(sdl, WriteRandom.of(new Random(1)), null);
  }

  Database database() {
    return replica.database();
  }

  void execute(String request) {
    replica.execute(request);
  }

  /** Starts a subscriber with the rules of a file, and waits until it has subscribed. */
  MqttSubscriber subscribe(String yaml) {
    MqttSource source = MqttReader.parse(yaml);
    var subscriber =
        new MqttSubscriber(
            database(),
            () -> Optional.of(source),
            Credentials.NONE,
            Principal.ANONYMOUS,
            InstantSource.system(),
            Thread::new);
    subscriber.start();
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(() ->
            assertThat(subscriber.status().isConnected())
                .as(subscriber.status().problem())
                .isTrue());
    return subscriber;
  }

  /** Returns some fields of each document as a JSON array. */
  List<String> values(String type, String... fields) {
    return replica.state().get(type).stream()
        .map(document ->
            Arrays.stream(fields)
                .map(name -> document.get(name).toString())
                .collect(Collectors.joining(",", "[", "]")))
        .toList();
  }

  /** Returns the reason and the count of each entry. */
  List<String> account() {
    return database().read(it -> new NoticeStore(it).entries()).stream()
        .map(entry -> entry.reason() + " " + entry.count())
        .toList();
  }

  void setFull(String type, boolean isFull) {
    replica
        .storeDatabase()
        .sizeLimits()
        .set(replica.collectionId(type), isFull ? "it is full" : "", false);
  }
}
