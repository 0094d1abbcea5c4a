package io.defradb.connect.source.transform;

import io.defradb.api.PublicApi;
import io.defradb.connect.settings.AllowedValues;
import io.defradb.connect.settings.Version;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.OriginHeader;
import io.defradb.connect.source.record.SnapshotMarkers;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.components.Versioned;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka Connect transform (SMT) that replaces a change event's envelope with the document's state
 * after the change. It has the settings of Debezium's transform of this name. Values other than
 * change events, such as heartbeats and tombstones, stay unchanged. For one thread.
 */
@PublicApi
public final class ExtractNewDocumentState<R extends ConnectRecord<R>>
    implements Transformation<R>, Versioned {
  private static final String DELETES = "delete.tombstone.handling.mode";
  private static final String FIELDS = "add.fields";
  private static final String FIELDS_PREFIX = "add.fields.prefix";
  private static final String HEADERS = "add.headers";
  private static final String HEADERS_PREFIX = "add.headers.prefix";
  private static final String ROUTE = "route.by.field";
  private static final String DELETED = "__deleted";
  private static final int SCHEMAS_MAX = 1000;
  private static final ConfigDef DEF =
      new ConfigDef()
          .define(
              DELETES,
              Type.STRING,
              "tombstone",
              AllowedValues.of(
                  "tombstone", "drop", "rewrite", "rewrite-with-tombstone", "delete-to-tombstone"),
              Importance.MEDIUM,
              "Handling of deletes. tombstone, delete-to-tombstone: a null value, and the"
                  + " source's own tombstone after it is omitted; drop: nothing, also for"
                  + " tombstones; rewrite: the document as it was with __deleted=true, which then"
                  + " all have; rewrite-with-tombstone: that, and the tombstone.")
          .define(
              FIELDS,
              Type.LIST,
              "",
              Importance.LOW,
              "Fields of the envelope or of its source to add to the document, such as op or"
                  + " source.seq; op:NAME gives another name.")
          .define(FIELDS_PREFIX, Type.STRING, "__", Importance.LOW, "Prefix of their names.")
          .define(
              HEADERS,
              Type.LIST,
              "",
              Importance.LOW,
              "Fields of the envelope or of its source to add as headers, in the same way.")
          .define(HEADERS_PREFIX, Type.STRING, "__", Importance.LOW, "Prefix of their names.")
          .define(
              ROUTE,
              Type.STRING,
              "",
              Importance.LOW,
              "Field of the document whose value is the topic; empty: the topic stays.")
          .define(
              DocumentTopics.CHECK,
              Type.BOOLEAN,
              true,
              Importance.LOW,
              DocumentTopics.CHECK_MEANING);

  static {
    refuse("delete.handling.mode", DELETES);
    refuse("drop.tombstones", DELETES);
    refuse("drop.fields.header.name", "the source's field.exclude.list");
    refuse("drop.fields.from.key", "the source's field.exclude.list");
    refuse("drop.fields.keep.schema.compatible", "the source's field.exclude.list");
  }

  private final Map<Schema, Schema> schemas = new HashMap<>();
  private String deletes = "tombstone";
  private List<AddedMember> fields = List.of();
  private List<AddedMember> headers = List.of();
  private String route = "";
  private DocumentTopics topics = new DocumentTopics(true);

  /**
   * Defines a setting of Debezium that is not supported, so that the validation names the
   * alternative.
   */
  private static void refuse(String key, String supported) {
    DEF.define(
        key,
        Type.STRING,
        null,
        LambdaValidator.with(
            (name, value) -> {
              if (value != null) {
                throw new ConfigException(name + " is not supported: use " + supported);
              }
            },
            () -> "none"),
        Importance.LOW,
        "Not supported: use " + supported + ".");
  }

  @Override
  public String version() {
    return Version.TEXT;
  }

  @Override
  public ConfigDef config() {
    return DEF;
  }

  @Override
  public void configure(Map<String, ?> given) {
    var config = new AbstractConfig(DEF, given, false);
    deletes = config.getString(DELETES).toLowerCase(Locale.ROOT);
    fields = AddedMember.parse(FIELDS, config.getList(FIELDS), config.getString(FIELDS_PREFIX));
    headers = AddedMember.parse(HEADERS, config.getList(HEADERS), config.getString(HEADERS_PREFIX));
    route = config.getString(ROUTE);
    topics = new DocumentTopics(config.getBoolean(DocumentTopics.CHECK));
  }

  @Override
  public @Nullable R apply(R record) {
    Object value = record.value();
    boolean isErasure = record.headers().lastWithName(EventMapper.ERASED) != null;
    if (SnapshotMarkers.isMarker(record)) { // it passes wherever deletes become tombstones
      return deletes.endsWith("tombstone") ? record : null;
    }
    if (value == null) { // usually preceded by its delete event
      // A rewritten erasure replaces the values itself, and later transforms expect no tombstone.
      boolean isReplaced = isRewritten() && record.headers().lastWithName(EventMapper.SEQ) != null;
      return (isErasure && !isReplaced) || deletes.equals("rewrite-with-tombstone") ? record : null;
    }
    RecordValueAccessor envelope = Envelopes.of(value);
    if (envelope == null) {
      return record;
    }
    boolean isDelete = envelope.text("op").equals("d");
    if (isDelete && deletes.equals("drop")) {
      return null;
    }
    if (isDelete && deletes.endsWith("tombstone") && !isRewritten()) {
      return with(record, envelope, null, null);
    }
    Object row = envelope.get(isDelete ? "before" : "after");
    if (row == null && isDelete && value instanceof Struct event) {
      row = new Struct(event.schema().field("before").schema());
    }
    if (row instanceof Struct struct) {
      Struct document = document(struct, (Struct) value, isDelete);
      return with(record, envelope, document.schema(), document);
    }
    return with(record, envelope, null, document(row, envelope, isDelete));
  }

  private Struct document(Struct row, Struct envelope, boolean isDelete) {
    Schema schema = schemas.get(envelope.schema());
    if (schema == null) {
      if (schemas.size() == SCHEMAS_MAX) {
        schemas.clear();
      }
      schema = schema(row.schema(), envelope.schema());
      schemas.put(envelope.schema(), schema);
    }
    Struct document = new Struct(schema);
    for (Field field : row.schema().fields()) {
      document.put(field.name(), row.getWithoutDefault(field.name()));
    }
    for (AddedMember member : fields) {
      document.put(member.name(), member.of(RecordValueAccessor.of(envelope)));
    }
    if (isRewritten()) {
      document.put(DELETED, String.valueOf(isDelete));
    }
    return document;
  }

  private Schema schema(Schema row, Schema envelope) {
    SchemaBuilder schema = SchemaBuilder.struct().name(row.name()).version(row.version());
    if (row.parameters() != null) {
      schema.parameters(row.parameters());
    }
    row.fields().forEach(field -> schema.field(field.name(), field.schema()));
    for (AddedMember member : fields) {
      requireUnused(schema.field(member.name()) != null, member);
      schema.field(member.name(), member.schema(envelope));
    }
    if (isRewritten()) {
      schema.field(DELETED, Schema.OPTIONAL_STRING_SCHEMA);
    }
    return schema.build();
  }

  private Map<String, @Nullable Object> document(
      @Nullable Object row, RecordValueAccessor envelope, boolean isDelete) {
    Map<String, @Nullable Object> document = new LinkedHashMap<>();
    if (row instanceof Map<?, ?> map) {
      map.forEach((name, value) -> document.put(String.valueOf(name), value));
    }
    for (AddedMember member : fields) {
      requireUnused(document.containsKey(member.name()), member);
      document.put(member.name(), member.of(envelope));
    }
    if (isRewritten()) {
      document.put(DELETED, String.valueOf(isDelete));
    }
    return document;
  }

  private static void requireUnused(boolean isUsed, AddedMember member) {
    if (isUsed) {
      throw new DataException(
          FIELDS
              + " would overwrite the field "
              + member.name()
              + ": give another name as field:name, or set "
              + FIELDS_PREFIX);
    }
  }

  private R with(
      R record, RecordValueAccessor envelope, @Nullable Schema schema, @Nullable Object value) {
    var more = new ConnectHeaders(record.headers());
    for (AddedMember member : headers) {
      more.add(member.name(), member.of(envelope), null);
    }
    if (record instanceof SourceRecord) { // In a sink, an application may have changed the event.
      OriginHeader.update(more, record.key(), value);
    }
    return record.newRecord(
        topic(record, envelope),
        record.kafkaPartition(),
        record.keySchema(),
        record.key(),
        schema,
        value,
        record.timestamp(),
        more);
  }

  private boolean isRewritten() {
    return deletes.startsWith("rewrite");
  }

  private String topic(R record, RecordValueAccessor envelope) {
    RecordValueAccessor document = route.isEmpty() ? null : envelope.part("after");
    if (document == null && !route.isEmpty()) {
      document = envelope.part("before");
    }
    Object topic = document == null ? null : document.get(route);
    if (topic == null) {
      return record.topic();
    }
    String docId = String.valueOf(DocumentTopics.docId(record.key(), envelope));
    return topics.checked(record, DocumentTopics.text(topic, route, docId), route, docId);
  }

  @Override
  public void close() {}
}
