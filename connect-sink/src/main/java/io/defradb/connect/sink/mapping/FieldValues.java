package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.connect.sink.settings.BinaryText;
import io.defradb.connect.sink.settings.SinkSettings;
import io.defradb.document.FieldKind;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of a Kafka record to the field types of the DefraDB collection that the sink
 * writes to. An unsuitable value is rejected with field, type and value; the message omits the
 * values of encrypted fields. Immutable.
 */
final class FieldValues {
  private static final int SHOWN_CHARS_MAX = 200;
  private static final String RENAME = "field.rename";

  private final SinkSettings settings;

  FieldValues(SinkSettings settings) {
    this.settings = settings;
  }

  /**
   * Converts a value.
   *
   * @param kind type of the field
   */
  JsonNode toJson(String field, RecordFields.Entry entry, FieldKind kind) {
    Object value = entry.value();
    try {
      JsonNode json =
          kind == FieldKind.BLOB && value instanceof CharSequence text
              ? blob(text.toString())
              : ConnectValues.toJson(entry.schema(), value, kind);
      if (json.isNull() && value != null && !settings.isJsonNullAccepted()) {
        throw new UnmappableRecordException(
            "a JSON field cannot distinguish JSON null from SQL NULL: set json.null.as.null=true to"
                + " store both as null, or send the column to a String field with field.rename");
      }
      return json;
    } catch (UnmappableRecordException e) {
      throw refused(e.text(), e.context(), e.getCause(), field, kind, value);
    } catch (RuntimeException e) {
      Map<String, String> reason = Map.of("Reason", e.toString());
      throw refused("a value cannot be converted", reason, e, field, kind, value);
    }
  }

  /**
   * Rejects the events of a source that names base64 for a Blob, because some base64 is also valid
   * hex.
   */
  void requireEncodings(@Nullable Schema value, CollectionSchema shape) {
    if (value == null
        || value.type() != Schema.Type.STRUCT
        || settings.binaryText() != BinaryText.HEX) {
      return;
    }
    Map<String, String> parameters =
        (value.field("after") == null ? value : value.field("after").schema()).parameters();
    if (parameters == null) {
      return;
    }
    for (String entry : parameters.getOrDefault("defradb.encodings", "").split(",", -1)) {
      String[] parts = entry.split("=", 2);
      if (entry.contains("=base64")
          && shape.kinds().get(settings.renamedFields().getOrDefault(parts[0], parts[0]))
              == FieldKind.BLOB) {
        throw new UnmappableRecordException(
            "the source sends another encoding: set binary.handling.mode=" + parts[1],
            Map.of("Field", parts[0]));
      }
    }
  }

  private JsonNode blob(String text) {
    try {
      return JsonNodeFactory.instance.textNode(settings.binaryText().toHex(text));
    } catch (IllegalArgumentException e) {
      throw new UnmappableRecordException(
          "a string does not have the encoding of binary.handling.mode",
          Map.of("Reason", String.valueOf(e.getMessage())));
    }
  }

  private UnmappableRecordException refused(
      String text,
      Map<String, ?> details,
      @Nullable Throwable cause,
      String field,
      FieldKind kind,
      @Nullable Object value) {
    String advice =
        text.contains(RENAME)
            ? text
            : text + "; " + RENAME + " can send it to a field that you add with another kind";
    Map<String, Object> context = new LinkedHashMap<>();
    context.put("Field", field);
    context.put("Kind", kind.sdl());
    if (settings.isEncrypting() || settings.encryptedFields().contains(field)) {
      return new UnmappableRecordException(advice, context);
    }
    context.put("Value", shown(value));
    details.forEach(context::putIfAbsent);
    return new UnmappableRecordException(advice, context, cause);
  }

  private static String shown(@Nullable Object value) {
    String text = value instanceof byte[] bytes ? bytes.length + " bytes" : String.valueOf(value);
    return text.length() > SHOWN_CHARS_MAX ? text.substring(0, SHOWN_CHARS_MAX) + " ..." : text;
  }
}
