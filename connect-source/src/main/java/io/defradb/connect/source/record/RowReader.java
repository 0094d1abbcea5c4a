package io.defradb.connect.source.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.defradb.client.ImageReader;
import io.defradb.connect.source.record.EventSchemas.Column;
import io.defradb.connect.source.settings.EventFormat;
import io.defradb.connect.source.settings.FieldMask;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Parses a document's JSON from the DefraDB node into a Kafka Connect {@code Struct} for a change
 * event. It runs on the thread that reads the feed. Integers keep all 64 bits; missing fields are
 * null, and excluded ones are skipped. Safe for use by many threads.
 */
public final class RowReader implements ImageReader<Struct> {
  private static final Logger LOG = LoggerFactory.getLogger(RowReader.class);
  private static final JsonFactory JSON = new JsonFactory();

  private final VersionSchemas schemas;
  private final ValueLosses losses = new ValueLosses();
  private final Set<List<String>> warned = ConcurrentHashMap.newKeySet();

  public RowReader(VersionSchemas schemas) {
    this.schemas = schemas;
  }

  /** Returns the losses in the rows that were read. */
  public ValueLosses losses() {
    return losses;
  }

  @Override
  public Struct read(String schemaVersionId, JsonParser json) throws IOException {
    EventSchemas types = schemas.of(schemaVersionId);
    if (schemas.emptiesNullLists()) {
      losses.noteLists(types.topic(), types.columns().values().stream().map(Column::kind));
    }
    Struct row = new Struct(types.row());
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      Column column = types.columns().get(name);
      JsonToken token = json.nextToken();
      if (column == null || token == JsonToken.VALUE_NULL) {
        json.skipChildren();
      } else {
        FieldMask mask = column.mask();
        row.put(
            column.field(),
            mask == null
                ? value(column.kind(), json, types, name)
                : masked(column.kind(), mask, json));
      }
    }
    return row;
  }

  /** Reads a value as its masked text, or a list of them. A null in a list stays if it may. */
  static Object masked(FieldKind kind, FieldMask mask, JsonParser json) throws IOException {
    if (kind.element() == null) {
      return mask.apply(kind == FieldKind.JSON ? jsonText(json) : json.getText());
    }
    List<@Nullable String> items = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (json.currentToken() != JsonToken.VALUE_NULL) {
        items.add(mask.apply(json.getText()));
      } else {
        items.add(kind.hasNillableElements() ? null : "");
      }
    }
    return items;
  }

  private @Nullable Object value(FieldKind kind, JsonParser json, EventSchemas types, String field)
      throws IOException {
    FieldKind element = kind.element();
    if (element != null) {
      List<@Nullable Object> items = new ArrayList<>();
      while (json.nextToken() != JsonToken.END_ARRAY) {
        if (json.currentToken() != JsonToken.VALUE_NULL) {
          items.add(value(element, json, types, field));
        } else if (kind.hasNillableElements()) {
          items.add(null);
        } else {
          warnOnce(
              types, field, "has a null in a list without nulls, which is sent as zero or empty");
          losses.note(types.topic(), "zero or empty for a null in the list " + field);
          items.add(zero(element));
        }
      }
      return items;
    }
    return switch (kind) {
      case BOOLEAN -> json.getBooleanValue();
      case INT -> json.getLongValue();
      case FLOAT64 -> // as an integer, -0 would lose its sign
          json.currentToken() == JsonToken.VALUE_NUMBER_INT
              ? Double.parseDouble(json.getText())
              : json.getDoubleValue();
      case FLOAT32 -> Float.parseFloat(json.getText()); // a double would be rounded twice
      case JSON -> jsonText(json);
      case BLOB -> blob(json.getText(), types, field);
      case DATE_TIME -> time(json.getText(), types, field);
      default -> json.getText();
    };
  }

  /**
   * Returns a JSON value with the node's digits; Java would print 2e23 as 1.9999999999999998E23.
   */
  private static String jsonText(JsonParser json) throws IOException {
    var text = new StringWriter();
    try (JsonGenerator copy = JSON.createGenerator(text)) {
      do {
        if (json.currentToken().isNumeric()) {
          copy.writeNumber(json.getText());
        } else {
          copy.copyCurrentEvent(json);
        }
      } while (!copy.getOutputContext().inRoot() && json.nextToken() != null);
    }
    return text.toString();
  }

  private Object blob(String hex, EventSchemas types, String field) {
    EventFormat.Binary encoding = schemas.eventFormat().binary();
    if (!encoding.keeps(hex)) {
      losses.note(
          types.topic(),
          "binary.handling.mode for a value of " + field + " that is not whole bytes");
    }
    return encoding.of(hex);
  }

  private Object time(String text, EventSchemas types, String field) {
    if (!schemas.eventFormat().usesConnectTimeTypes()) {
      return text;
    }
    losses.note(types.topic(), ValueLosses.TIMES);
    Instant time = DateTimes.instant(text);
    if (!time.equals(time.truncatedTo(ChronoUnit.MILLIS))) {
      warnOnce(
          types,
          field,
          "is truncated to milliseconds: time.precision.mode=adaptive keeps every digit");
    }
    return Date.from(time);
  }

  private void warnOnce(EventSchemas types, String field, String loss) {
    if (warned.add(List.of(types.topic(), field))) {
      LOG.warn("The field {} in the topic {} {}", field, types.topic(), loss);
    }
  }

  /**
   * Returns the value that the node itself uses instead of null in a list without nulls. The node
   * still returns some nulls in such lists: for infinite numbers, and for values written by peers.
   */
  private static Object zero(FieldKind element) {
    return switch (element) {
      case BOOLEAN -> false;
      case INT -> 0L;
      case FLOAT64 -> 0.0;
      case FLOAT32 -> 0.0f;
      default -> "";
    };
  }

  /** Converts a row to another version, keeping the fields that both have. */
  static @Nullable Struct as(EventSchemas types, @Nullable Struct row) {
    if (row == null || row.schema() == types.row()) {
      return row;
    }
    Struct other = new Struct(types.row());
    types
        .columns()
        .forEach((name, column) -> {
          var field = row.schema().field(name);
          if (field != null && field.schema().equals(column.field().schema())) {
            other.put(column.field(), row.get(field));
          }
        });
    return other;
  }
}
