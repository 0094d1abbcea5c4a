package io.defradb.quickstart;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Simulates metering plugs, which publish their readings with QoS 1 in the format of Tasmota. */
final class Sensors implements AutoCloseable {

  static final int COUNT = 4;

  private static final int IN_FLIGHT_MAX = 1_000;
  private static final int WAIT_MILLIS = 30_000;

  private final MqttClient client;

  Sensors(String address) throws MqttException {
    client = new MqttClient("tcp://" + address, "quickstart-sensors", new MemoryPersistence());
    client.setTimeToWait(WAIT_MILLIS);
    var options = new MqttConnectOptions();
    options.setMaxInflight(IN_FLIGHT_MAX);
    client.connect(options);
  }

  /** Publishes a reading of each sensor, and returns each as its sensor, epoch second and watts. */
  List<String> publish(Instant time) throws MqttException {
    List<String> readings = new ArrayList<>();
    String local =
        DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
            time.truncatedTo(ChronoUnit.SECONDS).atOffset(ZoneOffset.UTC));
    for (int sensor = 1; sensor <= COUNT; sensor++) {
      long watts = 100L * sensor + time.getEpochSecond() % 3;
      String payload =
          "{\"Time\":\"" + local + "\",\"ENERGY\":{\"Power\":" + watts + ",\"Voltage\":230}}";
      client.publish(
          "tele/plug" + sensor + "/SENSOR", payload.getBytes(StandardCharsets.UTF_8), 1, false);
      readings.add("plug" + sensor + "," + time.getEpochSecond() + "," + watts);
    }
    return readings;
  }

  @Override
  public void close() throws MqttException {
    if (client.isConnected()) {
      client.disconnect();
    }
    client.close();
  }
}
