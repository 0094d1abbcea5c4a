package io.defradb.connect.iceberg;

import java.io.Closeable;
import java.io.IOException;
import java.sql.Driver;
import java.util.HashMap;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Supplier;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.io.ResolvingFileIO;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects to the Iceberg catalog at its first use, so that a task can start during an outage. */
public final class LazyCatalog implements Supplier<Catalog>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LazyCatalog.class);

  private final String name;
  private final Map<String, String> properties;
  private volatile @Nullable Catalog catalog;

  public LazyCatalog(String name, Map<String, String> settings) {
    this.name = name;
    this.properties = new HashMap<>(settings);
    properties.putIfAbsent(CatalogProperties.FILE_IO_IMPL, ResolvingFileIO.class.getName());
    properties.putIfAbsent("rest.client.connection-timeout-ms", "30000");
    properties.putIfAbsent("rest.client.socket-timeout-ms", "60000");
    if (properties.getOrDefault(CatalogProperties.URI, "").startsWith("jdbc:postgresql:")) {
      properties.putIfAbsent("jdbc.socketTimeout", "60");
    }
  }

  @Override
  public synchronized Catalog get() {
    if (catalog == null) {
      // DriverManager searches once per process, and may have done so for another plugin.
      ServiceLoader.load(Driver.class, LazyCatalog.class.getClassLoader()).forEach(driver -> {});
      catalog = CatalogUtil.buildIcebergCatalog(name, properties, new Configuration());
    }
    return catalog;
  }

  @Override
  public void close() {
    if (catalog instanceof Closeable open) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.warn("Closing the catalog {} failed", name, e);
      }
    }
  }
}
