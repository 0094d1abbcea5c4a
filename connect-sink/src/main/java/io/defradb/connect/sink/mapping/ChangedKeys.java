package io.defradb.connect.sink.mapping;

import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.connect.sink.settings.SinkSettings.InsertMode;
import io.defradb.connect.sink.settings.SinkSettings.KeyMode;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Values;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/** Reads the other key of a row whose key a change event has changed. Immutable. */
final class ChangedKeys {
  private static final String OLD_KEY = "__debezium.oldkey";
  private static final String NEW_KEY = "__debezium.newkey";

  private final SinkSettings settings;
  private final Renaming renaming;

  ChangedKeys(SinkSettings settings) {
    this.settings = settings;
    this.renaming = new Renaming(settings);
  }

  /**
   * Returns the key in the image before an update; {@code null} if there is none. If the key
   * consists of value fields, the source does not know that it changes and sends no delete.
   */
  @Nullable RecordFields inBeforeImage(Change change, RecordFields key) {
    boolean isFollowed =
        settings.keyMode() == KeyMode.RECORD_VALUE && settings.insertMode() != InsertMode.INSERT;
    return isFollowed && !change.isDelete()
        ? pick(change.before(), key, (former, current) -> former)
        : null;
  }

  /**
   * Returns the key in Debezium's header; {@code null} if there is none. Debezium reports a changed
   * primary key as a delete and a create, and adds the header to the create.
   */
  @Nullable RecordFields beforeCreate(SinkRecord record, RecordFields key) {
    return inHeader(record, OLD_KEY, key);
  }

  /** Returns the new key in the header of a key change's delete; {@code null} if there is none. */
  @Nullable RecordFields afterDelete(SinkRecord record, RecordFields key) {
    return inHeader(record, NEW_KEY, key);
  }

  private @Nullable RecordFields inHeader(SinkRecord record, String name, RecordFields key) {
    Header header = record.headers().lastWithName(name);
    Object given = header == null ? null : header.value();
    Object value =
        JsonTexts.structured(
            given instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : given);
    if (value instanceof Map<?, ?> wrapped && SchemaAndPayload.isOne(wrapped)) {
      value = wrapped.get("payload");
    }
    RecordFields fields = renaming.apply(RecordFields.of(value), key::has);
    return pick(fields, key, ChangedKeys::typed);
  }

  private static @Nullable RecordFields pick(
      @Nullable RecordFields fields,
      RecordFields key,
      BiFunction<RecordFields.Entry, RecordFields.Entry, RecordFields.Entry> conversion) {
    if (fields == null) {
      return null;
    }
    Map<String, RecordFields.Entry> picked = new LinkedHashMap<>();
    for (Map.Entry<String, RecordFields.Entry> field : key.entries().entrySet()) {
      String name = field.getKey();
      RecordFields.Entry former = fields.get(fields.has(name) ? name : NodeNames.reserved(name));
      if (former == null || former.value() == null) {
        return null;
      }
      picked.put(name, conversion.apply(former, field.getValue()));
    }
    return new RecordFields(picked);
  }

  /** Restores the type of a value, which Kafka's default converter for headers does not keep. */
  private static RecordFields.Entry typed(RecordFields.Entry former, RecordFields.Entry current) {
    Schema schema = current.schema();
    Object value = former.value();
    if (value instanceof Date && current.value() instanceof String) {
      value = Values.convertToString(null, value);
    } else if (schema != null && schema.type() == Schema.Type.BYTES) {
      boolean isDecimal = Decimal.LOGICAL_NAME.equals(schema.name());
      if (value instanceof String base64) {
        byte[] bytes = Base64.getDecoder().decode(base64);
        value = isDecimal ? Decimal.toLogical(schema, bytes) : bytes;
      } else if (value instanceof Number number && current.value() instanceof BigDecimal sample) {
        value = new BigDecimal(number.toString()).setScale(sample.scale());
      }
    }
    return new RecordFields.Entry(schema, value);
  }
}
