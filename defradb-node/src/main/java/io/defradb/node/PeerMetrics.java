package io.defradb.node;

import io.defradb.db.account.Notice;
import io.defradb.libp2p.protocol.bitswap.BitswapStats;
import io.defradb.libp2p.protocol.gossipsub.GossipStats;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.service.PeerServices;
import io.defradb.telemetry.MetricNames;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Registers the node's peer-to-peer metrics for Prometheus, such as connections, gossip, bitswap
 * and replication lag. They are omitted on a node without a network.
 */
final class PeerMetrics {
  private static final Map<String, ToDoubleFunction<PeerStatus>> REPLICATORS =
      Map.of(
          MetricNames.REPLICATOR_LAG, PeerStatus::lag,
          MetricNames.REPLICATOR_PENDING, PeerStatus::owedDocuments,
          MetricNames.REPLICATOR_CONNECTED, status -> status.isConnected() ? 1 : 0,
          MetricNames.REPLICATOR_SUCCESS, PeerMetrics::lastSuccess);

  private final Supplier<@Nullable PeerServices> peers;
  private final Map<MultiGauge, Rows> replicators;

  /** Computes the rows of one gauge for one replicator. */
  private interface Rows {
    Map<Tags, Double> of(PeerStatus status);
  }

  /**
   * @param peers current services; a purge replaces them
   */
  private PeerMetrics(Supplier<@Nullable PeerServices> peers, Map<MultiGauge, Rows> replicators) {
    this.peers = peers;
    this.replicators = replicators;
  }

  static PeerMetrics register(Supplier<@Nullable PeerServices> peers, MeterRegistry page) {
    Map<MultiGauge, Rows> replicators = new LinkedHashMap<>();
    if (peers.get() != null) {
      gauge(MetricNames.PEER_CONNECTIONS, peers, PeerServices::connections, page);
      gauge(MetricNames.PENDING_COMMITS, peers, PeerServices::countPendingCommits, page);
      count(MetricNames.LOGS_REFUSED, Tags.empty(), peers, PeerServices::refusedLogs, page);
      count(MetricNames.COMMITS_REFUSED, Tags.empty(), peers, PeerServices::refusedCommits, page);
      registerGossip(peers, page);
      registerBitswap(peers, page);
      REPLICATORS.forEach((name, value) ->
          replicators.put(
              MultiGauge.builder(name).register(page),
              status -> Map.of(peer(status), value.applyAsDouble(status))));
      replicators.put(
          MultiGauge.builder(MetricNames.REPLICATOR_PROBLEMS).register(page),
          PeerMetrics::problems);
      for (Notice cause : Notice.ofPeers().toList()) {
        count(
            MetricNames.PEER_PROBLEMS,
            Tags.of(MetricNames.CAUSE, cause.label()),
            peers,
            services -> services.countProblems(cause),
            page);
      }
    }
    return new PeerMetrics(peers, replicators);
  }

  private static void registerGossip(Supplier<@Nullable PeerServices> peers, MeterRegistry page) {
    gossip(MetricNames.GOSSIP_SENT, Tags.empty(), peers, GossipStats::sent, page);
    gossip(MetricNames.GOSSIP_DELIVERED, Tags.empty(), peers, GossipStats::delivered, page);
    String dropped = MetricNames.GOSSIP_DROPPED;
    gossip(dropped, reason("forged"), peers, GossipStats::forged, page);
    gossip(dropped, reason("unsent"), peers, GossipStats::unsent, page);
    gossip(dropped, reason("unheard"), peers, GossipStats::unheard, page);
    gossip(dropped, reason("untracked"), peers, GossipStats::untracked, page);
    count(dropped, reason("unanswered"), peers, PeerServices::unansweredMessages, page);
  }

  private static void registerBitswap(Supplier<@Nullable PeerServices> peers, MeterRegistry page) {
    bitswap(MetricNames.BITSWAP_RECEIVED, Tags.empty(), peers, BitswapStats::received, page);
    bitswap(MetricNames.BITSWAP_SENT, Tags.empty(), peers, BitswapStats::sent, page);
    String dropped = MetricNames.BITSWAP_DROPPED;
    bitswap(dropped, reason("late"), peers, BitswapStats::late, page);
    bitswap(dropped, reason("refused"), peers, BitswapStats::refused, page);
    bitswap(dropped, reason("unasked"), peers, BitswapStats::unasked, page);
    bitswap(dropped, reason("ignored"), peers, BitswapStats::ignored, page);
    bitswap(dropped, reason("unread"), peers, BitswapStats::unread, page);
    bitswap(dropped, reason("unsent"), peers, BitswapStats::unsent, page);
  }

  private static Tags reason(String reason) {
    return Tags.of(MetricNames.REASON, reason);
  }

  private static void gossip(
      String name,
      Tags tags,
      Supplier<@Nullable PeerServices> peers,
      ToDoubleFunction<GossipStats> value,
      MeterRegistry page) {
    count(name, tags, peers, services -> value.applyAsDouble(services.gossipStats()), page);
  }

  private static void bitswap(
      String name,
      Tags tags,
      Supplier<@Nullable PeerServices> peers,
      ToDoubleFunction<BitswapStats> value,
      MeterRegistry page) {
    count(name, tags, peers, services -> value.applyAsDouble(services.bitswapStats()), page);
  }

  private static void count(
      String name,
      Tags tags,
      Supplier<@Nullable PeerServices> peers,
      ToDoubleFunction<PeerServices> value,
      MeterRegistry page) {
    FunctionCounter.builder(name, peers, source -> of(source, value)).tags(tags).register(page);
  }

  private static void gauge(
      String name,
      Supplier<@Nullable PeerServices> peers,
      ToDoubleFunction<PeerServices> value,
      MeterRegistry page) {
    Gauge.builder(name, () -> of(peers, value)).register(page);
  }

  private static double of(
      Supplier<@Nullable PeerServices> peers, ToDoubleFunction<PeerServices> value) {
    PeerServices services = peers.get();
    return services == null ? 0 : value.applyAsDouble(services);
  }

  /** Updates the metrics of the current replicators. */
  void refresh() {
    PeerServices services = peers.get();
    if (services != null && !replicators.isEmpty()) {
      List<PeerStatus> statuses = services.replication().status();
      replicators.forEach((gauge, rows) ->
          gauge.register(
              statuses.stream()
                  .flatMap(status -> rows.of(status).entrySet().stream())
                  .<MultiGauge.Row<?>>map(row -> MultiGauge.Row.of(row.getKey(), row::getValue))
                  .toList(),
              true));
    }
  }

  private static Tags peer(PeerStatus status) {
    return Tags.of(MetricNames.PEER, status.peerId());
  }

  private static Map<Tags, Double> problems(PeerStatus status) {
    Map<Tags, Double> counts = new HashMap<>();
    for (Problem problem : status.problems()) {
      Tags tags =
          peer(status)
              .and(MetricNames.CAUSE, problem.cause().label())
              .and("collection", problem.collection())
              .and("field", problem.field());
      counts.merge(tags, 1.0, Double::sum);
    }
    return counts;
  }

  private static double lastSuccess(PeerStatus status) {
    Instant last = status.lastSuccess();
    return last == null ? 0 : last.toEpochMilli() / 1e3;
  }
}
