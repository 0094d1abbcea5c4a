package io.defradb.compare;

import io.defradb.connect.iceberg.LazyCatalog;
import io.defradb.connect.iceberg.event.Change;
import io.defradb.connect.iceberg.event.ChangeEvents;
import io.defradb.connect.iceberg.settings.IcebergSettings;
import io.defradb.connect.iceberg.table.Batch;
import io.defradb.connect.iceberg.table.CurrentStateTable;
import io.defradb.connect.iceberg.table.KeyCache;
import io.defradb.connect.iceberg.table.TableCounters;
import io.defradb.lake.TestFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;

/** A table with real files, which the classes of its real writer fill from the topic test.User. */
abstract class TestCopy implements AutoCloseable {
  private static final String TOPIC = "test.User";

  final JsonConverter converter = new JsonConverter();
  long offset;

  enum Kind {
    CATALOG,
    WAREHOUSE,
    LAKE
  }

  TestCopy() {
    converter.configure(Map.of(), false);
  }

  static TestCopy open(Kind kind, Path folder) throws IOException {
    Path tables = Files.createDirectories(folder.resolve("tables"));
    return kind == Kind.LAKE ? new Parquet(tables) : new Iceberg(kind, folder, tables);
  }

  /** Returns the arguments by which the command finds the table. */
  abstract List<String> arguments();

  /** Commits the records. */
  abstract void write(List<SourceRecord> records) throws Exception;

  @Override
  public void close() {}

  private static final class Parquet extends TestCopy {
    private final Path lake;

    Parquet(Path lake) {
      this.lake = lake;
    }

    @Override
    List<String> arguments() {
      return List.of("--lake", lake.toString());
    }

    @Override
    void write(List<SourceRecord> records) throws Exception {
      List<ConsumerRecord<byte[], byte[]>> consumed = new ArrayList<>();
      for (SourceRecord record : records) {
        var next =
            new ConsumerRecord<>(
                TOPIC,
                0,
                offset++,
                converter.fromConnectData(TOPIC, record.keySchema(), record.key()),
                converter.fromConnectData(TOPIC, record.valueSchema(), record.value()));
        for (var header : record.headers()) {
          byte[] value = String.valueOf(header.value()).getBytes(StandardCharsets.UTF_8);
          next.headers().add(header.key(), value);
        }
        consumed.add(next);
      }
      TestFolder.append(lake.resolve("User"), consumed);
    }
  }

  private static final class Iceberg extends TestCopy {
    private final boolean usesJson;
    private final List<String> arguments;
    private final LazyCatalog catalog;
    private final CurrentStateTable table;

    Iceberg(Kind kind, Path folder, Path warehouse) throws IOException {
      Map<String, String> config =
          Map.of(
              "topics.regex", "test\\..*",
              "iceberg.tables", "lake.${collection_lower}",
              "iceberg.tables.keep-former-feeds", "true",
              "iceberg.control.commit.interval-ms", "0",
              "iceberg.catalog.type", "jdbc",
              "iceberg.catalog.uri",
                  "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;DATABASE_TO_LOWER=TRUE",
              "iceberg.catalog.jdbc.schema-version", "V1",
              "iceberg.catalog.warehouse", warehouse.toString());
      var settings = new IcebergSettings(config);
      usesJson = kind == Kind.CATALOG;
      if (kind == Kind.CATALOG) {
        arguments = List.of("--iceberg", Pipeline.save(folder.resolve("iceberg.json"), config));
        catalog = new LazyCatalog(settings.catalogName(), settings.catalogProperties());
      } else {
        arguments = List.of("--warehouse", warehouse.toString(), "--table", "lake.user");
        catalog =
            new LazyCatalog("test", Map.of("type", "hadoop", "warehouse", "file:" + warehouse));
      }
      TableIdentifier name = settings.tableOf(TOPIC);
      catalog.get().tableExists(name);
      table =
          new CurrentStateTable(
              catalog,
              name,
              TOPIC,
              settings.optionsOf(name),
              new KeyCache(64 << 20),
              new TableCounters());
    }

    @Override
    List<String> arguments() {
      return arguments;
    }

    @Override
    void write(List<SourceRecord> records) throws IOException {
      var batch = new Batch();
      batch.open(0, offset);
      for (SourceRecord record : records) {
        Change change = ChangeEvents.parse(consumed(record));
        if (change != null) {
          if (!table.isPreparedFor(change)) {
            table.prepareFor(change);
          }
          table.check(change);
          batch.add(change);
        }
        batch.advance(0, ++offset);
      }
      table.write(batch, () -> true);
    }

    private SinkRecord consumed(SourceRecord record) {
      SchemaAndValue value =
          usesJson
              ? converter.toConnectData(
                  TOPIC, converter.fromConnectData(TOPIC, record.valueSchema(), record.value()))
              : new SchemaAndValue(record.valueSchema(), record.value());
      return new SinkRecord(
          TOPIC,
          0,
          record.keySchema(),
          record.key(),
          value.schema(),
          value.value(),
          offset,
          record.timestamp(),
          TimestampType.CREATE_TIME,
          record.headers());
    }

    @Override
    public void close() {
      catalog.close();
    }
  }
}
