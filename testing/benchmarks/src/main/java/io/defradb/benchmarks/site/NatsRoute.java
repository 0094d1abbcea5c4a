package io.defradb.benchmarks.site;

import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.api.CompressionOption;
import io.nats.client.api.External;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A NATS leaf node with an MQTT listener and a stream, which a stream in the data center sources.
 * The link and the streams are compressed.
 */
final class NatsRoute implements Route {

  private static final String STREAM = "READINGS";

  private final Site site;
  private final String program;
  private final boolean isSynced;
  private @Nullable Connection center;

  /** Creates the route. {@code isSynced}: whether the leaf syncs its disk after each message. */
  NatsRoute(Site site, String program, boolean isSynced) {
    this.site = site;
    this.program = program;
    this.isSynced = isSynced;
  }

  @Override
  public void start() throws Exception {
    String settings =
        """
        server_name: center
        listen: "%1$s:4222"
        jetstream {store_dir: "%2$s", domain: center}
        leafnodes {listen: "%1$s:7422", compression: s2_best}
        """
            .formatted(Site.CENTER, site.folder().resolve("center"));
    site.startOutside(
        "center", Map.of(), program, "-c", site.write("center.conf", settings).toString());
    restartSite();
    Connection leaf = Route.retry(() -> Nats.connect("nats://" + Site.GATEWAY + ":4222"));
    Route.retry(() -> leaf.jetStreamManagement().addStream(stream().subjects("plant.>").build()));
    leaf.close();
    center = Route.retry(() -> Nats.connect("nats://" + Site.CENTER + ":4222"));
    Route.retry(() ->
        center()
            .jetStreamManagement(JetStreamOptions.builder().domain("site").build())
            .getStreamInfo(STREAM));
    Source source =
        Source.builder()
            .sourceName(STREAM)
            .external(External.builder().api("$JS.site.API").build())
            .build();
    center().jetStreamManagement().addStream(stream().addSource(source).build());
  }

  private static StreamConfiguration.Builder stream() {
    return StreamConfiguration.builder().name(STREAM).compressionOption(CompressionOption.S2);
  }

  private Connection center() {
    return Objects.requireNonNull(center);
  }

  @Override
  public void restartSite() throws IOException {
    String settings =
        """
        server_name: site
        listen: "%1$s:4222"
        jetstream {store_dir: "%2$s", domain: site, sync_interval: %3$s}
        mqtt {listen: "%1$s:%4$s"}
        leafnodes {remotes: [{url: "nats-leaf://%5$s:7422", compression: s2_best}]}
        """
            .formatted(
                Site.GATEWAY,
                site.disk(),
                isSynced ? "always" : "\"1s\"",
                Site.MQTT_PORT,
                Site.CENTER);
    site.startInside("nats", Map.of(), program, "-c", site.write("site.conf", settings).toString());
  }

  @Override
  public long progress() throws Exception {
    return center().jetStreamManagement().getStreamInfo(STREAM).getStreamState().getMsgCount();
  }

  @Override
  public List<Integer> received() throws Exception {
    List<Integer> numbers = new ArrayList<>();
    JetStreamSubscription messages =
        center()
            .jetStream()
            .subscribe(null, PushSubscribeOptions.builder().stream(STREAM).ordered(true).build());
    for (long left = progress(); left > 0; left--) {
      Message message = Objects.requireNonNull(messages.nextMessage(Duration.ofMinutes(1)));
      numbers.add(Sensors.number(message.getData()));
    }
    return numbers;
  }

  @Override
  public void stop() throws InterruptedException {
    center().close();
  }
}
