package io.defradb.system.simulation;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.storage.SimpleHeaderConverter;
import org.jspecify.annotations.Nullable;

/** The topic of a PostgreSQL table, with change events in Debezium's form and with schemas. */
final class DebeziumTable {
  private static final String OLD_KEY = "__debezium.oldkey";
  private static final String NEW_KEY = "__debezium.newkey";
  private static final Schema SOURCE =
      SchemaBuilder.struct()
          .field("connector", Schema.STRING_SCHEMA)
          .field("db", Schema.STRING_SCHEMA)
          .field("schema", Schema.STRING_SCHEMA)
          .field("table", Schema.STRING_SCHEMA)
          .field("lsn", Schema.OPTIONAL_INT64_SCHEMA)
          .build();

  private final String schema;
  private final String name;
  private final Map<String, Schema> columns = new LinkedHashMap<>();
  private final List<SinkRecord> records = new ArrayList<>();
  private @Nullable Long position;

  DebeziumTable(String schema, String name) {
    this.schema = schema;
    this.name = name;
  }

  String name() {
    return name;
  }

  String topic() {
    return "shop." + schema + "." + name;
  }

  List<SinkRecord> records() {
    return records;
  }

  /** Replaces the events so far by their rows, as Debezium's ExtractNewRecordState does. */
  DebeziumTable flatten() {
    records.replaceAll(event -> {
      Struct row = ((Struct) event.value()).getStruct("after");
      return event.newRecord(
          topic(), 0, event.keySchema(), event.key(), row.schema(), row, event.timestamp());
    });
    return this;
  }

  /** Replaces the columns. The first one is the key, and the others are nullable texts. */
  DebeziumTable columns(String key, Schema keyType, String... others) {
    columns.clear();
    columns.put(key, keyType);
    for (String other : others) {
      columns.put(other, Schema.OPTIONAL_STRING_SCHEMA);
    }
    return this;
  }

  /** Adds a column, or changes its type. */
  DebeziumTable column(String column, Schema type) {
    columns.put(column, type);
    return this;
  }

  /** Sets the position in PostgreSQL's log of the events that follow. */
  DebeziumTable at(long lsn) {
    position = lsn;
    return this;
  }

  DebeziumTable insert(@Nullable Object... row) {
    return add("c", null, row, null);
  }

  DebeziumTable update(@Nullable Object... row) {
    return add("u", null, row, null);
  }

  /** Adds an update of a table with REPLICA IDENTITY FULL. */
  DebeziumTable updateFrom(Object[] before, Object... row) {
    return add("u", before, row, null);
  }

  DebeziumTable delete(Object key) {
    return add("d", new Object[] {key}, null, null);
  }

  DebeziumTable truncate() {
    return add("t", null, null, null);
  }

  /** Adds the delete event of a key change. */
  DebeziumTable deleteFor(Object key, Object nextKey) {
    return add("d", new Object[] {key}, null, nextKey);
  }

  /** Adds the create event of a key change, without the delete event before it. */
  DebeziumTable insertFrom(Object formerKey, @Nullable Object... row) {
    return add("c", null, row, formerKey);
  }

  private DebeziumTable add(
      String op,
      @Nullable Object @Nullable [] before,
      @Nullable Object @Nullable [] after,
      @Nullable Object otherKey) {
    SchemaBuilder row = SchemaBuilder.struct().name(topic() + ".Value").optional();
    columns.forEach(row::field);
    Schema image = row.build();
    Schema envelope =
        SchemaBuilder.struct()
            .field("before", image)
            .field("after", image)
            .field("source", SOURCE)
            .field("op", Schema.STRING_SCHEMA)
            .build();
    Struct value =
        struct(
            envelope,
            before == null ? null : struct(image, before),
            after == null ? null : struct(image, after),
            struct(SOURCE, "postgresql", "shop", schema, name, position),
            op);
    Struct keyed = value.getStruct(after == null ? "before" : "after");
    Struct key = keyed == null ? null : key(keyed.get(image.fields().get(0)));
    var headers = new ConnectHeaders();
    if (otherKey != null) {
      headers.add(after == null ? NEW_KEY : OLD_KEY, throughHeaderConverter(key(otherKey)));
    }
    long offset = records.size();
    records.add(
        new SinkRecord(
            topic(),
            0,
            key == null ? null : key.schema(),
            key,
            envelope,
            value,
            offset,
            offset,
            TimestampType.CREATE_TIME,
            headers));
    return this;
  }

  private Struct key(Object value) {
    Map.Entry<String, Schema> column = columns.entrySet().iterator().next();
    return struct(
        SchemaBuilder.struct()
            .name(topic() + ".Key")
            .field(column.getKey(), column.getValue())
            .build(),
        value);
  }

  private SchemaAndValue throughHeaderConverter(Struct key) {
    var converter = new SimpleHeaderConverter();
    return converter.toConnectHeader(
        topic(), OLD_KEY, converter.fromConnectHeader(topic(), OLD_KEY, key.schema(), key));
  }

  private static Struct struct(Schema schema, @Nullable Object... values) {
    var struct = new Struct(schema);
    for (int i = 0; i < values.length; i++) {
      struct.put(schema.fields().get(i), values[i]);
    }
    return struct;
  }
}
