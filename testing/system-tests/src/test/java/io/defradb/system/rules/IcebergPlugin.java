package io.defradb.system.rules;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkTaskContext;

/** Loads the Iceberg connector, which is not on the class path of these tests. */
final class IcebergPlugin implements AutoCloseable {
  static final Path CLASSES =
      Path.of("../../connect-iceberg/target/classes").toAbsolutePath().normalize();
  static final String CONNECTOR = "io.defradb.connect.iceberg.DefraIcebergSinkConnector";
  private static final String METRICS = "io.defradb.connect.iceberg.metrics.";

  private final URLClassLoader loader;

  IcebergPlugin() throws IOException {
    loader = new URLClassLoader(new URL[] {CLASSES.toUri().toURL()}, getClass().getClassLoader());
  }

  ConfigDef settings() throws ReflectiveOperationException {
    return ((SinkConnector) create(CONNECTOR)).config();
  }

  Class<?> metricsInterface() throws ClassNotFoundException {
    return loader.loadClass(METRICS + "IcebergMXBean");
  }

  /** Adds the metrics of a task to the plugin metrics of the context. */
  void publishMetrics(SinkTaskContext context) throws Exception {
    try (var metrics = (AutoCloseable) create(METRICS + "IcebergMetrics")) {
      metrics
          .getClass()
          .getMethod("publish", String.class, String.class, SinkTaskContext.class)
          .invoke(metrics, "names", "0", context);
    }
  }

  private Object create(String className) throws ReflectiveOperationException {
    return loader.loadClass(className).getConstructor().newInstance();
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
