package io.defradb.benchmarks.site;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** A Mosquitto and a device at the site, and the device's hub in the data center. */
final class DefraRoute implements Route {

  private static final String FLEET =
      """
      name: plant
      hubs: [{name: hub, address: "%s:9171"}]
      schema: |
        type Reading @key(fields: ["sensor", "at"]) {
          sensor: String  at: DateTime  n: Int  celsius: Float  humidity: Int
        }
      flows: [{collection: Reading, direction: up}]
      mqtt:
        broker: mqtt://%s:%s
        topics: [{topic: plant/+sensor/climate, collection: Reading}]
      """
          .formatted(Site.CENTER, Site.SENSORS, Site.MQTT_PORT);

  private static final String HUB_API = "127.0.0.1:29181";
  private static final String SECRET = "DEFRA_KEYRING_SECRET";

  private final Site site;
  private final String program;
  private final String heap;
  private final AcknowledgementTap tap = new AcknowledgementTap();
  private final DefraClient hub = new DefraClient(ClientSettings.anonymous("http://" + HUB_API));
  private String token = "";

  /** Creates the route. {@code heap} is that of the device; empty = the default. */
  DefraRoute(Site site, String program, String heap) throws IOException {
    this.site = site;
    this.program = program;
    this.heap = heap;
  }

  @Override
  public void start() throws Exception {
    site.startOutside(
        "center",
        Map.of(SECRET, "benchmark"),
        program,
        "start",
        "--no-mdns",
        "--url",
        HUB_API,
        "--rootdir",
        site.folder().resolve("center").toString(),
        "--p2paddr",
        "/ip4/" + Site.CENTER + "/tcp/9171");
    Route.retry(hub::changesInfo);
    hub.call("POST", "/fleet/apply", FLEET.getBytes(StandardCharsets.UTF_8));
    token =
        hub.call("POST", "/fleet/invite", "{\"name\":\"device\"}".getBytes(StandardCharsets.UTF_8))
            .path("token")
            .asText();
    restartSite();
    tap.subscribed.get(2, TimeUnit.MINUTES);
  }

  @Override
  public void restartSite() throws IOException {
    MosquittoRoute.startBroker(site, "");
    site.startInside(
        "device",
        Map.of(SECRET, "benchmark", "DEFRADB_HEAP", heap),
        program,
        "start",
        "--no-mdns",
        "--rootdir",
        site.disk().resolve("device").toString(),
        "--join",
        token,
        "--replicator-retry-intervals",
        "1");
  }

  @Override
  public long progress() throws InterruptedException {
    return hub.changesInfo().path("newestSeq").asLong();
  }

  /** Reads the change feed, where a document that was created twice would have two events. */
  @Override
  public List<Integer> received() throws InterruptedException {
    List<Integer> numbers = new ArrayList<>();
    for (long seq = 0, end = progress(); seq < end; ) {
      JsonNode page = hub.call("GET", "/changes?include=after&limit=2000&since=" + seq, null);
      page.path("results")
          .forEach(change -> {
            if (change.path("after").hasNonNull("n")) {
              numbers.add(change.path("after").path("n").asInt());
            }
          });
      seq = page.path("lastSeq").asLong();
    }
    return numbers;
  }

  @Override
  public Optional<Set<Integer>> acknowledged() {
    return Optional.of(tap.acknowledged);
  }

  @Override
  public void stop() throws IOException {
    tap.close();
  }
}
