package io.defradb.system.rules;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.sink.SinkConnector;

/** Loads the Iceberg connector, which is not on the class path of these tests. */
final class IcebergPlugin implements AutoCloseable {
  static final Path CLASSES =
      Path.of("../../connect-iceberg/target/classes").toAbsolutePath().normalize();
  static final String CONNECTOR = "io.defradb.connect.iceberg.DefraIcebergSinkConnector";

  private final URLClassLoader loader;

  IcebergPlugin() throws IOException {
    loader = new URLClassLoader(new URL[] {CLASSES.toUri().toURL()}, getClass().getClassLoader());
  }

  ConfigDef settings() throws ReflectiveOperationException {
    return ((SinkConnector) create(CONNECTOR)).config();
  }

  private Object create(String className) throws ReflectiveOperationException {
    return loader.loadClass(className).getConstructor().newInstance();
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
