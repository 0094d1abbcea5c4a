package io.defradb.benchmarks.site;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** A Mosquitto at the site, whose bridge publishes to a Mosquitto in the data center. */
final class MosquittoRoute implements Route {

  private static final String COMMON =
      """
      user root
      allow_anonymous true
      set_tcp_nodelay true
      max_queued_messages 0
      max_inflight_messages 1000
      """;

  private static final String BRIDGE =
      """
      connection center
      address %s:1883
      topic plant/# out 1
      cleansession false
      notifications false
      restart_timeout 1
      keepalive_interval 10
      """
          .formatted(Site.CENTER);

  private final Site site;
  private final MqttClient reader;
  private final List<Integer> received = Collections.synchronizedList(new ArrayList<>());

  MosquittoRoute(Site site) throws MqttException {
    this.site = site;
    this.reader =
        new MqttClient("tcp://" + Site.CENTER + ":1883", "reader", new MemoryPersistence());
  }

  /** Starts the broker of the site, which saves its queues as often as its timer allows. */
  static void startBroker(Site site, String settings) throws IOException {
    String persistence =
        "persistence true\nautosave_interval 1\npersistence_location " + site.disk() + "/\n";
    Path file =
        site.write(
            "site.conf",
            COMMON
                + persistence
                + "listener "
                + Site.MQTT_PORT
                + " "
                + Site.GATEWAY
                + "\n"
                + settings);
    site.startInside("mosquitto", Map.of(), "/usr/sbin/mosquitto", "-c", file.toString());
  }

  @Override
  public void start() throws Exception {
    Path file = site.write("center.conf", COMMON + "listener 1883 " + Site.CENTER + "\n");
    site.startOutside("center", Map.of(), "/usr/sbin/mosquitto", "-c", file.toString());
    Route.retry(() -> reader.connectWithResult(new MqttConnectOptions()));
    reader.subscribe(
        "plant/#", 1, (topic, message) -> received.add(Sensors.number(message.getPayload())));
    restartSite();
  }

  @Override
  public void restartSite() throws IOException {
    startBroker(site, BRIDGE);
  }

  @Override
  public long progress() {
    return received.size();
  }

  @Override
  public List<Integer> received() {
    return List.copyOf(received);
  }

  @Override
  public void stop() throws MqttException {
    reader.disconnect();
    reader.close();
  }
}
