package io.defradb.node;

import io.defradb.db.Database;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.migrate.StrayLens;
import io.defradb.error.DefraException;
import io.defradb.replication.Warning;
import io.defradb.replication.service.PeerServices;
import io.defradb.telemetry.MetricNames;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the node's account and warnings. A node without a network has no account, and warns only
 * of stray lenses.
 */
record AccountMetrics(Supplier<@Nullable PeerServices> peers, Supplier<Database> database)
    implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    var values = new ScrapedValues();
    PeerServices services = peers.get();
    if (services == null) {
      strayLenses()
          .forEach((labels, count) -> values.gauge(MetricNames.ACCOUNT_WARNINGS, labels, count));
      return values.snapshots();
    }
    Account account;
    try {
      account = services.replication().account();
    } catch (DefraException unreadable) {
      return values.snapshots(); // the other metrics report the failure
    }
    values.gauge(MetricNames.ACCOUNT_PENDING, Labels.EMPTY, account.pending());
    values.gauge(MetricNames.ACCOUNT_PENDING_AGE, Labels.EMPTY, account.pendingAge().toSeconds());
    entries(account.entries())
        .forEach((labels, count) -> values.gauge(MetricNames.ACCOUNT_UNDELIVERED, labels, count));
    warnings(services.replication().warnings())
        .forEach((labels, count) -> values.gauge(MetricNames.ACCOUNT_WARNINGS, labels, count));
    return values.snapshots();
  }

  private Map<Labels, Long> strayLenses() {
    Map<Labels, Long> counts = new HashMap<>();
    try {
      for (StrayLens stray : database.get().read(StrayLens::find)) {
        counts.merge(labels(Notice.STRAY_LENS.label(), stray.collection()), 1L, Long::sum);
      }
      return counts;
    } catch (DefraException unreadable) {
      return Map.of(); // the other metrics report the failure
    }
  }

  /** Returns the counts by their labels. A state without entries has a series with the value 0. */
  static Map<Labels, Long> entries(List<AccountEntry> entries) {
    Map<Labels, Long> counts = new HashMap<>();
    entries.forEach(it ->
        counts.merge(labels(it.state(), it.reason(), it.collection()), it.count(), Long::sum));
    for (AccountEntry.State state : AccountEntry.State.values()) {
      if (entries.stream().noneMatch(entry -> entry.state() == state)) {
        counts.put(labels(state, "", ""), 0L);
      }
    }
    return counts;
  }

  private static Labels labels(AccountEntry.State state, String reason, String collection) {
    return Labels.of("state", state.label(), MetricNames.REASON, reason, "collection", collection);
  }

  /** Returns the counts by their labels; one series with the value 0 if there is no warning. */
  static Map<Labels, Long> warnings(List<Warning> warnings) {
    Map<Labels, Long> counts = new HashMap<>();
    warnings.forEach(
        it -> counts.merge(labels(it.cause(), it.collection()), it.count(), Long::sum));
    return counts.isEmpty() ? Map.of(labels("", ""), 0L) : counts;
  }

  private static Labels labels(String cause, String collection) {
    return Labels.of(MetricNames.CAUSE, cause, "collection", collection);
  }
}
