package io.defradb.interop;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.CatalogUtil;
import org.apache.iceberg.catalog.Catalog;

/** Adapts the manual's sample of the Iceberg connector to the servers of a test. */
public final class IcebergSample {
  private IcebergSample() {}

  /** Returns the sample for an S3 server. The caller provides the catalog. */
  private static Map<String, String> settings(SeaweedServer s3) throws IOException {
    Map<String, String> settings = new HashMap<>();
    new ObjectMapper()
        .readTree(WorkerProcess.HOME.resolve("config/connect/iceberg-sink.json").toFile())
        .path("config")
        .properties()
        .forEach(setting -> settings.put(setting.getKey(), setting.getValue().asText()));
    settings.put("name", "iceberg");
    settings.put("tasks.max", "2");
    settings.put("iceberg.catalog.s3.endpoint", s3.s3Address());
    settings.put("iceberg.catalog.s3.secret-access-key", SeaweedServer.SECRET);
    return settings;
  }

  /** Returns the sample with a JDBC catalog in the database {@code lake}. */
  public static Map<String, String> settings(SeaweedServer s3, PostgresServer postgres)
      throws IOException {
    Map<String, String> settings = settings(s3);
    settings.put("iceberg.catalog.uri", "jdbc:postgresql://127.0.0.1:" + postgres.port() + "/lake");
    settings.put("iceberg.catalog.jdbc.user", "postgres");
    settings.put("iceberg.catalog.jdbc.password", "unchecked");
    return settings;
  }

  /** Returns the sample with the REST catalog of the S3 server. */
  static Map<String, String> withRestCatalog(SeaweedServer s3) throws IOException {
    Map<String, String> settings = settings(s3);
    settings.keySet().removeIf(name -> name.startsWith("iceberg.catalog.jdbc."));
    settings.put("tasks.max", "1");
    settings.put("iceberg.control.commit.interval-ms", "2000");
    settings.put("iceberg.catalog.type", "rest");
    settings.put("iceberg.catalog.uri", s3.catalogAddress());
    settings.put("iceberg.catalog.warehouse", "s3://tables");
    settings.put("iceberg.catalog.prefix", "tables");
    settings.put("iceberg.catalog.rest.auth.type", "sigv4");
    settings.put("iceberg.catalog.rest.signing-name", "s3");
    settings.put("iceberg.catalog.rest.signing-region", "us-east-1");
    settings.put("iceberg.catalog.rest.access-key-id", SeaweedServer.KEY);
    settings.put("iceberg.catalog.rest.secret-access-key", SeaweedServer.SECRET);
    return settings;
  }

  /** Opens the catalog of a connector. */
  public static Catalog catalog(Map<String, String> connector) {
    Map<String, String> properties =
        new HashMap<>(Map.of("io-impl", "org.apache.iceberg.aws.s3.S3FileIO"));
    connector.forEach((name, value) -> {
      if (name.startsWith("iceberg.catalog.")) {
        properties.put(name.substring("iceberg.catalog.".length()), value);
      }
    });
    return CatalogUtil.buildIcebergCatalog("iceberg", properties, null);
  }
}
