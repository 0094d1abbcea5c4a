package io.defradb.system.rules;

import io.defradb.connect.settings.AllowedValues;
import io.defradb.connect.sink.DefraSinkConnector;
import io.defradb.connect.sink.metrics.SinkMXBean;
import io.defradb.connect.sink.metrics.SinkMetrics;
import io.defradb.connect.source.DefraSourceConnector;
import io.defradb.connect.source.jmx.BeanNames;
import io.defradb.connect.source.metrics.SnapshotMXBean;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.metrics.StreamingMXBean;
import io.defradb.connect.source.notification.NotificationsMXBean;
import io.defradb.connect.source.transform.ExtractNewDocumentState;
import io.defradb.connect.source.transform.OutboxRouter;
import io.defradb.connect.source.transform.VerifyCommit;
import io.defradb.testing.PublicNames;
import java.beans.Introspector;
import java.beans.PropertyDescriptor;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.junit.jupiter.api.Test;

/** Connector files and dashboards keep working. */
class PublicSettingsTest {
  @Test
  void givenTheSettingsOfReleasedBuilds_thenEachIsHereWithItsWords() throws Exception {
    var names = new TreeSet<String>();
    addSettings("source", new DefraSourceConnector().config(), names);
    addSettings("sink", new DefraSinkConnector().config(), names);
    addSettings(
        "ExtractNewDocumentState", new ExtractNewDocumentState<SourceRecord>().config(), names);
    addSettings("OutboxRouter", new OutboxRouter<SourceRecord>().config(), names);
    addSettings("VerifyCommit", new VerifyCommit<SourceRecord>().config(), names);
    try (var iceberg = new IcebergPlugin()) {
      addSettings("iceberg", iceberg.settings(), names);
    }
    PublicNames.assertKept("connector-settings", names);
  }

  private static void addSettings(String owner, ConfigDef settings, TreeSet<String> names) {
    for (ConfigDef.ConfigKey key : settings.configKeys().values()) {
      names.add(owner + " " + key.name + " " + key.type);
      if (key.validator instanceof AllowedValues allowedValues) {
        allowedValues.all().forEach(word -> names.add(owner + " " + key.name + "=" + word));
      }
    }
  }

  @Test
  void givenTheMetricsOfReleasedBuilds_thenEachHasItsName() throws Exception {
    var names = new TreeSet<String>();
    addAttributes("sink", SinkMXBean.class, names);
    addAttributes("streaming", StreamingMXBean.class, names);
    addAttributes("snapshot", SnapshotMXBean.class, names);
    addAttributes("notifications", NotificationsMXBean.class, names);
    try (var sink = new SinkMetrics("names", 0, InstantSource.system(), System::nanoTime);
        var source =
            new SourceMetrics(
                new BeanNames("names", 0, Map.of()), List.of("User"), Clock.systemUTC())) {
      var sinkPlugin = new Metrics();
      sink.showIn(contextWith(SinkTaskContext.class, sinkPlugin));
      addPluginMetrics("sink", sinkPlugin, names);
      var sourcePlugin = new Metrics();
      source.showIn(contextWith(SourceTaskContext.class, sourcePlugin));
      addPluginMetrics("source", sourcePlugin, names);
    }
    try (var iceberg = new IcebergPlugin()) {
      addAttributes("iceberg", iceberg.metricsInterface(), names);
      var icebergPlugin = new Metrics();
      iceberg.publishMetrics(contextWith(SinkTaskContext.class, icebergPlugin));
      addPluginMetrics("iceberg", icebergPlugin, names);
    }
    PublicNames.assertKept("connector-metrics", names);
  }

  private static void addAttributes(String context, Class<?> bean, TreeSet<String> names)
      throws Exception {
    for (Class<?> parent : bean.getInterfaces()) {
      addAttributes(context, parent, names);
    }
    for (PropertyDescriptor property : Introspector.getBeanInfo(bean).getPropertyDescriptors()) {
      names.add("JMX " + context + " " + property.getReadMethod().getName());
    }
  }

  private static void addPluginMetrics(String plugin, Metrics metrics, TreeSet<String> names) {
    metrics.metrics().keySet().stream()
        .filter(metric -> metric.tags().containsKey("task"))
        .forEach(metric -> names.add("plugin " + plugin + " " + metric.name()));
  }

  private static <T> T contextWith(Class<T> type, Metrics metrics) {
    var plugins = new PluginMetricsImpl(metrics, Map.of("connector", "names", "task", "0"));
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> plugins));
  }
}
