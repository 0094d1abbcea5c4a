package io.defradb.interop;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.cli.ConnectStandalone;
import org.apache.kafka.connect.runtime.Connect;
import org.apache.kafka.connect.runtime.ConnectorConfig;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.isolation.LoaderSwap;
import org.apache.kafka.connect.runtime.isolation.Plugins;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorInfo;
import org.apache.kafka.connect.runtime.rest.entities.ConnectorStateInfo;
import org.apache.kafka.connect.runtime.standalone.StandaloneHerder;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.util.FutureCallback;

/**
 * A real broker and a real Connect worker in this process. The connectors are on its class path,
 * except for Debezium's JDBC sink. That and an Avro converter are its plugins.
 */
final class ConnectTestCluster implements AutoCloseable {
  static final Path AVRO_PLUGIN =
      Path.of("../system-tests/workers/avro-converter/target/plugin").toAbsolutePath().normalize();

  static final Path JDBC_PLUGIN = Path.of("target/plugins").toAbsolutePath();
  private static final long PATIENCE_SECONDS = 180;

  private final KafkaBroker broker;
  private final Connect<StandaloneHerder> worker;

  ConnectTestCluster(Path folder) throws IOException {
    broker = new KafkaBroker(folder);
    worker = new ConnectStandalone("-").startConnect(workerSettings(folder, FreePorts.next()));
  }

  /** Returns {@code host:port} of the broker. */
  String address() {
    return broker.address();
  }

  /** Returns the converter of keys or values that a connector with these settings would get. */
  Converter converter(Map<String, String> connector, boolean isKey) throws ClassNotFoundException {
    String name = isKey ? "key.converter" : "value.converter";
    var config = new AbstractConfig(new ConfigDef(), connector, false);
    Plugins plugins = worker.herder().plugins();
    Converter converter = plugins.newPlugin(connector.get(name), config, Converter.class);
    try (LoaderSwap swap = plugins.withClassLoader(converter.getClass().getClassLoader())) {
      converter.configure(config.originalsWithPrefix(name + "."), isKey);
    }
    return converter;
  }

  /** Creates a connector and returns when the worker has accepted it. */
  void start(String name, Map<String, String> settings) throws Exception {
    Map<String, String> config = new HashMap<>(settings);
    config.put(ConnectorConfig.NAME_CONFIG, name);
    var taken = new FutureCallback<Herder.Created<ConnectorInfo>>();
    worker.herder().putConnectorConfig(name, config, true, taken);
    taken.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  /** Stops and removes a connector. */
  void delete(String name) throws Exception {
    var deleted = new FutureCallback<Herder.Created<ConnectorInfo>>();
    worker.herder().deleteConnectorConfig(name, deleted);
    deleted.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }

  /** Throws with the stack trace of a failed task. */
  void requireHealth(String name) {
    ConnectorStateInfo state = worker.herder().connectorStatus(name);
    assertThat(state.connector().state()).as(state.connector().trace()).isNotEqualTo("FAILED");
    state.tasks().forEach(task -> assertThat(task.state()).as(task.trace()).isNotEqualTo("FAILED"));
  }

  private Map<String, String> workerSettings(Path folder, int port) {
    Map<String, String> settings = new HashMap<>();
    settings.put("bootstrap.servers", broker.address());
    settings.put("listeners", "http://127.0.0.1:" + port);
    settings.put("key.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("value.converter", "org.apache.kafka.connect.json.JsonConverter");
    settings.put("offset.storage.file.filename", folder.resolve("offsets").toString());
    settings.put("offset.flush.interval.ms", "500");
    settings.put("plugin.path", AVRO_PLUGIN + "," + JDBC_PLUGIN);
    settings.put("plugin.discovery", "service_load");
    return settings;
  }

  @Override
  public void close() {
    worker.stop();
    worker.awaitStop();
    broker.close();
  }
}
