package io.defradb.node;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedConsumer;
import io.defradb.db.restore.BackupTimes;
import io.defradb.db.retention.RetentionSummary;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.http.connection.HttpServer;
import io.defradb.http.dispatch.HttpStats;
import io.defradb.http.login.ApiKey;
import io.defradb.http.login.LoginStore;
import io.defradb.logging.TaskFailures;
import io.defradb.replication.service.PeerServices;
import io.defradb.storage.KeyValueStore;
import io.defradb.telemetry.MetricNames;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renders the node's HTTP, storage, change feed and peer-to-peer metrics in the Prometheus text
 * format. A node creates it for the first scrape, which keeps the registry out of the start; the
 * values are counted elsewhere in any case.
 */
final class MetricsPage {
  private final HttpStats http;
  private final Supplier<KeyValueStore> store;
  private final LongSupplier lastSeq;
  private final Supplier<List<FeedConsumer>> consumers;
  private final PrometheusMeterRegistry registry;
  private final MultiGauge consumerLag;
  private final PeerMetrics peerMetrics;

  /**
   * @param consumers registered consumers of the feed
   * @param peers {@code null} without a network
   * @param fleet empty outside a fleet
   */
  MetricsPage(
      HttpStats http,
      Supplier<KeyValueStore> store,
      Supplier<Database> database,
      LongSupplier lastSeq,
      Supplier<List<FeedConsumer>> consumers,
      Supplier<List<RetentionSummary>> retention,
      Supplier<@Nullable PeerServices> peers,
      Supplier<Optional<FleetStatus>> fleet) {
    this.http = http;
    this.store = store;
    this.lastSeq = lastSeq;
    this.consumers = consumers;
    this.registry = register();
    this.consumerLag = MultiGauge.builder(MetricNames.CONSUMER_LAG).register(registry);
    this.peerMetrics = PeerMetrics.register(peers, registry);
    registry.getPrometheusRegistry().register(new AccountMetrics(peers, database));
    registry.getPrometheusRegistry().register(new FleetMetrics(fleet));
    registry.getPrometheusRegistry().register(new RetentionMetrics(retention));
    Gauge.builder(
            MetricNames.BACKUP_TIME,
            () -> database.get().read(it -> BackupTimes.lastSent(it.local())).getEpochSecond())
        .register(registry);
    Gauge.builder(MetricNames.API_KEY_EXPIRY, () -> database.get().read(MetricsPage::nextKeyExpiry))
        .register(registry);
  }

  /**
   * A key that has a successor may expire. Returns infinity if no name is about to lose its key.
   */
  private static double nextKeyExpiry(Transaction transaction) {
    InstantSource clock = InstantSource.system();
    Map<String, Double> latest = new HashMap<>();
    for (ApiKey key : new LoginStore(transaction.local(), Map.of(), clock).keys()) {
      Instant expires = key.expires();
      latest.merge(
          key.name(),
          expires == null ? Double.POSITIVE_INFINITY : (double) expires.getEpochSecond(),
          Math::max);
    }
    return latest.values().stream()
        .filter(time -> time > clock.millis() / 1e3)
        .reduce(Double.POSITIVE_INFINITY, Math::min);
  }

  void registerTls(HttpServer server, LongSupplier renewalFailures) {
    Gauge.builder(
            MetricNames.TLS_EXPIRY,
            () ->
                server
                    .tls()
                    .map(tls -> tls.certificate().getNotAfter().getTime() / 1e3)
                    .orElse(Double.POSITIVE_INFINITY))
        .register(registry);
    FunctionCounter.builder(
            MetricNames.TLS_RENEWAL_FAILURES, this, page -> (double) renewalFailures.getAsLong())
        .register(registry);
  }

  void registerTasks(Supplier<List<TaskFailures>> failures) {
    registry.getPrometheusRegistry().register(new TaskMetrics(failures));
  }

  void registerMqtt(Supplier<Optional<MqttIntake>> intake) {
    registry.getPrometheusRegistry().register(new MqttMetrics(intake));
  }

  /** Adds the free space of the disk that has this directory. */
  void registerDisk(Path directory) {
    Gauge.builder(MetricNames.STORE_FREE_BYTES, directory.toFile()::getUsableSpace)
        .register(registry);
  }

  synchronized String print() {
    consumerLag.register(lags(), true);
    peerMetrics.refresh();
    return registry.scrape();
  }

  /** Returns the lag of each registered consumer. */
  private List<MultiGauge.Row<?>> lags() {
    List<FeedConsumer> registered;
    try {
      registered = consumers.get();
    } catch (DefraException unreadable) {
      return List.of(); // the other metrics report the failure
    }
    long newest = lastSeq.getAsLong();
    return registered.stream().<MultiGauge.Row<?>>map(reader -> lag(reader, newest)).toList();
  }

  /** Returns a consumer's lag, at least 0: it may have registered the next sequence number. */
  private static MultiGauge.Row<?> lag(FeedConsumer reader, long newest) {
    long lag = Math.max(0, newest - reader.seq());
    return MultiGauge.Row.of(Tags.of(MetricNames.CONSUMER, reader.name()), () -> lag);
  }

  private PrometheusMeterRegistry register() {
    var page = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    page.config().meterFilter(new Descriptions());
    FunctionCounter.builder(MetricNames.HTTP_REQUESTS, http, HttpStats::requests).register(page);
    FunctionCounter.builder(MetricNames.HTTP_FAILURES, http, HttpStats::failures).register(page);
    FunctionCounter.builder(MetricNames.HTTP_FAULTS, http, HttpStats::faults).register(page);
    FunctionCounter.builder(MetricNames.HTTP_REFUSED, http, HttpStats::refused).register(page);
    FunctionCounter.builder(MetricNames.HTTP_SECONDS, http, stats -> stats.nanos() / 1e9)
        .register(page);
    Gauge.builder(MetricNames.HTTP_CONNECTIONS, http, HttpStats::connections).register(page);
    Gauge.builder(MetricNames.HTTP_STREAMS, http, HttpStats::streams).register(page);
    Gauge.builder(MetricNames.QUERIES_LONG, http, HttpStats::longQueries).register(page);
    FunctionCounter.builder(MetricNames.QUERIES_ABANDONED, http, HttpStats::abandoned)
        .register(page);
    FunctionCounter.builder(MetricNames.QUERIES_OVERDUE, http, HttpStats::overdue).register(page);
    FunctionCounter.builder(MetricNames.QUERIES_SLOW, http, HttpStats::slow).register(page);
    Gauge.builder(MetricNames.STORE_BYTES, () -> store.get().sizeBytes()).register(page);
    registerStoreError(page, "full", ErrorCode.STORAGE_FULL);
    registerStoreError(page, "failed", ErrorCode.STORAGE_FAILED);
    registerStoreError(page, "corrupt", ErrorCode.CORRUPT);
    Gauge.builder(MetricNames.LOG_SEQ, lastSeq::getAsLong).register(page);
    Runtime runtime = Runtime.getRuntime();
    Gauge.builder(MetricNames.HEAP_BYTES, () -> runtime.totalMemory() - runtime.freeMemory())
        .register(page);
    TimeGauge.builder(
            MetricNames.UPTIME,
            () -> ManagementFactory.getRuntimeMXBean().getUptime(),
            TimeUnit.MILLISECONDS)
        .register(page);
    return page;
  }

  private void registerStoreError(PrometheusMeterRegistry page, String reason, ErrorCode code) {
    Gauge.builder(
            MetricNames.STORE_ERROR,
            () -> store.get().failure().filter(error -> error.code() == code).isPresent() ? 1 : 0)
        .tag(MetricNames.REASON, reason)
        .register(page);
  }

  /** Adds the description of each metric. */
  private static final class Descriptions implements MeterFilter {
    @Override
    public Meter.Id map(Meter.Id id) {
      return new Meter.Id(
          id.getName(),
          Tags.of(id.getTags()),
          id.getBaseUnit(),
          MetricNames.description(id.getName()),
          id.getType());
    }
  }
}
