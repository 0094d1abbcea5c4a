package io.defradb.connect.source.record;

import io.defradb.connect.source.settings.EventFormat;
import io.defradb.connect.source.settings.FieldMask;
import io.defradb.connect.source.settings.FieldMasks;
import io.defradb.document.FieldKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * The Kafka Connect schemas (key, row, envelope and others) of the change events for one version of
 * a DefraDB collection. Their names are stable ({@code <topic>.Key}, {@code .Value}, {@code
 * .Envelope}). The schema version is the ordinal of the collection version, whose CID is a
 * parameter.
 *
 * @param keyFields fields of the row that are the key; empty = the DocID
 * @param columns fields of the row, by name
 */
public record EventSchemas(
    String topic,
    Schema key,
    List<String> keyFields,
    Schema row,
    Schema source,
    Schema transaction,
    Schema envelope,
    Schema commit,
    Map<String, Column> columns) {
  private static final String ZONED_TIMESTAMP = "io.debezium.time.ZonedTimestamp";
  private static final String JSON = "io.debezium.data.Json";

  /** A field of the row, the type by which its value is read, and its mask. */
  public record Column(Field field, FieldKind kind, @Nullable FieldMask mask) {}

  public static EventSchemas of(
      String topic, EventFormat eventFormat, CollectionDescription collection) {
    String name = eventFormat.schemaName(topic);
    SchemaBuilder row = versioned(name + ".Value", collection).optional();
    row.parameter(StringEncodings.PARAMETER, StringEncodings.of(collection, eventFormat));
    FieldMasks masks = eventFormat.masks();
    collection
        .fields()
        .forEach((field, kind) ->
            row.field(
                field,
                field(collection.mask(field, masks) == null ? kind : masked(kind), eventFormat)));
    Schema rowSchema = row.build();
    List<String> keyFields = eventFormat.keys().of(collection.name());
    SchemaBuilder key = keyBuilder(name);
    keyFields.forEach(field -> key.field(field, rowSchema.field(field).schema()));
    Schema source =
        (eventFormat.namesGroup()
                ? sourceSchema().field("group", Schema.OPTIONAL_STRING_SCHEMA)
                : sourceSchema())
            .build();
    Schema transaction =
        SchemaBuilder.struct()
            .name("event.block")
            .version(1)
            .optional()
            .field("id", Schema.STRING_SCHEMA)
            .field("total_order", Schema.INT64_SCHEMA)
            .field("data_collection_order", Schema.INT64_SCHEMA)
            .build();
    Schema envelope =
        versioned(name + ".Envelope", collection)
            .field("before", rowSchema)
            .field("after", rowSchema)
            .field("source", source)
            .field("transaction", transaction)
            .field("op", Schema.STRING_SCHEMA)
            .field("ts_ms", Schema.OPTIONAL_INT64_SCHEMA)
            .field("ts_us", Schema.OPTIONAL_INT64_SCHEMA)
            .field("ts_ns", Schema.OPTIONAL_INT64_SCHEMA)
            .build();
    Map<String, Column> columns = new HashMap<>();
    collection
        .fields()
        .forEach((field, kind) ->
            columns.put(
                field, new Column(rowSchema.field(field), kind, collection.mask(field, masks))));
    return new EventSchemas(
        topic,
        keyFields.isEmpty() ? docIdKey(name) : key.build(),
        keyFields,
        rowSchema,
        source,
        transaction,
        envelope,
        CommitRows.schema(name),
        columns);
  }

  /** Returns the schema of a key that is the DocID, given the prefix of its name. */
  static Schema docIdKey(String name) {
    return keyBuilder(name).field("docID", Schema.STRING_SCHEMA).build();
  }

  private static SchemaBuilder keyBuilder(String name) {
    return SchemaBuilder.struct().name(name + ".Key").version(1);
  }

  /** Returns the schemas in which some fields of the row and of the key have other types. */
  EventSchemas with(Map<String, Schema> fields) {
    Schema newRow = with(row, fields);
    Schema newEnvelope = with(envelope, Map.of("before", newRow, "after", newRow));
    Map<String, Column> newColumns = new HashMap<>(columns);
    newColumns.replaceAll((name, old) -> new Column(newRow.field(name), old.kind(), old.mask()));
    Schema newKey = keyFields.isEmpty() ? key : with(key, fields);
    return new EventSchemas(
        topic, newKey, keyFields, newRow, source, transaction, newEnvelope, commit, newColumns);
  }

  private static Schema with(Schema struct, Map<String, Schema> fields) {
    SchemaBuilder copy = SchemaBuilder.struct().name(struct.name()).version(struct.version());
    if (struct.parameters() != null) {
      copy.parameters(struct.parameters());
    }
    struct
        .fields()
        .forEach(it -> copy.field(it.name(), fields.getOrDefault(it.name(), it.schema())));
    return (struct.isOptional() ? copy.optional() : copy).build();
  }

  /** Returns the key of a document. Its fields are null without a row. */
  Struct key(String docId, @Nullable Struct values) {
    Struct struct = new Struct(key);
    if (keyFields.isEmpty()) {
      return struct.put("docID", docId);
    }
    keyFields.forEach(field -> struct.put(field, values == null ? null : values.get(field)));
    return struct;
  }

  private static FieldKind masked(FieldKind kind) {
    if (kind.element() == null) {
      return FieldKind.STRING;
    }
    return kind.hasNillableElements() ? FieldKind.NILLABLE_STRING_ARRAY : FieldKind.STRING_ARRAY;
  }

  private static SchemaBuilder versioned(String name, CollectionDescription collection) {
    return SchemaBuilder.struct()
        .name(name)
        .version(collection.ordinal())
        .parameters(Map.of("defradb.schemaVersionID", collection.schemaVersionId()));
  }

  private static SchemaBuilder sourceSchema() {
    return SchemaBuilder.struct()
        .name("io.defradb.connector.Source")
        .version(1)
        .field("version", Schema.STRING_SCHEMA)
        .field("connector", Schema.STRING_SCHEMA)
        .field("name", Schema.STRING_SCHEMA)
        .field("ts_ms", Schema.INT64_SCHEMA)
        .field("ts_us", Schema.INT64_SCHEMA)
        .field("ts_ns", Schema.INT64_SCHEMA)
        .field("snapshot", Schema.OPTIONAL_STRING_SCHEMA)
        .field("db", Schema.STRING_SCHEMA)
        .field("table", Schema.STRING_SCHEMA)
        .field("collection", Schema.STRING_SCHEMA)
        .field("feedId", Schema.STRING_SCHEMA)
        .field("seq", Schema.INT64_SCHEMA)
        .field("docID", Schema.STRING_SCHEMA)
        .field("cid", Schema.STRING_SCHEMA)
        .field("height", Schema.INT64_SCHEMA)
        .field("heads", SchemaBuilder.array(Schema.STRING_SCHEMA).build())
        .field("origin", Schema.OPTIONAL_STRING_SCHEMA)
        .field("peer", Schema.OPTIONAL_STRING_SCHEMA)
        .field("signer", Schema.OPTIONAL_STRING_SCHEMA)
        .field("schemaVersion", Schema.STRING_SCHEMA)
        .field("user", Schema.OPTIONAL_STRING_SCHEMA);
  }

  private static Schema field(FieldKind kind, EventFormat eventFormat) {
    FieldKind element = kind.element();
    if (element == null) {
      return scalar(kind, eventFormat);
    }
    Schema item = scalar(element, eventFormat);
    Schema required = SchemaBuilder.type(item.type()).build();
    return SchemaBuilder.array(kind.hasNillableElements() ? item : required).optional().build();
  }

  /** Returns the schema for JSON texts. */
  static Schema json() {
    return SchemaBuilder.string().name(JSON).version(1).optional().build();
  }

  private static Schema scalar(FieldKind kind, EventFormat eventFormat) {
    return switch (kind) {
      case BOOLEAN -> Schema.OPTIONAL_BOOLEAN_SCHEMA;
      case INT -> Schema.OPTIONAL_INT64_SCHEMA;
      case FLOAT64 -> Schema.OPTIONAL_FLOAT64_SCHEMA;
      case FLOAT32 -> Schema.OPTIONAL_FLOAT32_SCHEMA;
      case DATE_TIME ->
          eventFormat.usesConnectTimeTypes()
              ? Timestamp.builder().optional().build()
              : SchemaBuilder.string().name(ZONED_TIMESTAMP).version(1).optional().build();
      case JSON -> json();
      case BLOB ->
          eventFormat.binary() == EventFormat.Binary.BYTES
              ? Schema.OPTIONAL_BYTES_SCHEMA
              : Schema.OPTIONAL_STRING_SCHEMA;
      default -> Schema.OPTIONAL_STRING_SCHEMA;
    };
  }
}
