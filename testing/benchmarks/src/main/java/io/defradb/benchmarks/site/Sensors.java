package io.defradb.benchmarks.site;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.paho.client.mqttv3.IMqttActionListener;
import org.eclipse.paho.client.mqttv3.IMqttToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/**
 * Publishes numbered readings with QoS 1. After a lost connection, it repeats the readings that the
 * broker has not acknowledged.
 */
final class Sensors implements AutoCloseable {

  private static final Pattern NUMBER = Pattern.compile("\"n\":(\\d+)");
  private static final Instant FIRST = Instant.parse("2026-01-01T00:00:00Z");
  private static final int COUNT = 20;
  private static final int WINDOW = 200;

  private final Set<Integer> unacknowledged = new ConcurrentSkipListSet<>();
  private Semaphore window = new Semaphore(WINDOW);
  private MqttAsyncClient client;

  Sensors() throws Exception {
    client = Route.retry(Sensors::connect);
  }

  /** Returns the number of the reading in a payload, or in a packet that ends with it. */
  static int number(byte[] payload) {
    Matcher number = NUMBER.matcher(new String(payload, StandardCharsets.ISO_8859_1));
    if (!number.find()) {
      throw new IllegalArgumentException("a message is not a reading");
    }
    return Integer.parseInt(number.group(1));
  }

  private static MqttAsyncClient connect() throws MqttException {
    var client =
        new MqttAsyncClient(
            "tcp://" + Site.GATEWAY + ":" + Site.MQTT_PORT, "sensors", new MemoryPersistence());
    var options = new MqttConnectOptions();
    options.setMaxInflight(10 * WINDOW);
    options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
    client.connect(options).waitForCompletion(10_000);
    return client;
  }

  void publish(int number) throws Exception {
    Semaphore places = window;
    acquire(1);
    var random = new SplittableRandom(number);
    String payload =
        String.format(
            Locale.ROOT,
            "{\"n\":%d,\"at\":\"%s\",\"celsius\":%.2f,\"humidity\":%d}",
            number,
            FIRST.plusSeconds(number / COUNT),
            random.nextDouble(15, 30),
            random.nextInt(30, 70));
    unacknowledged.add(number);
    client.publish(
        "plant/sensor" + number % COUNT + "/climate",
        payload.getBytes(StandardCharsets.UTF_8),
        1,
        false,
        null,
        new IMqttActionListener() {
          @Override
          public void onSuccess(IMqttToken token) {
            unacknowledged.remove(number);
            places.release();
          }

          @Override
          public void onFailure(IMqttToken token, Throwable failure) {
            // The reading is repeated on the next connection.
          }
        });
  }

  private void acquire(int places) throws InterruptedException, TimeoutException {
    if (!window.tryAcquire(places, 2, TimeUnit.MINUTES)) {
      throw new TimeoutException("the broker acknowledges nothing");
    }
  }

  /** Waits until the broker has acknowledged all readings. */
  void flush() throws InterruptedException, TimeoutException {
    acquire(WINDOW);
    window.release(WINDOW);
  }

  void reconnect() throws Exception {
    client = Route.retry(Sensors::connect);
    window = new Semaphore(WINDOW);
    for (int number : List.copyOf(unacknowledged)) {
      publish(number);
    }
  }

  @Override
  public void close() throws MqttException {
    client.disconnect().waitForCompletion(10_000);
    client.close();
  }
}
