package io.defradb.objects.mapping;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between Jackson's tokens and the values of fields. */
final class Tokens {
  /** From this magnitude on, the doubles of a JSON field cannot hold every integer. */
  private static final long JSON_INTEGER_END = 1L << 53;

  private Tokens() {}

  /**
   * Reads the value at the current token, as the input of a {@link
   * io.defradb.document.ValueConverter}.
   */
  static @Nullable Object read(JsonParser tokens, FieldKind kind) throws IOException {
    return switch (tokens.currentToken()) {
      case START_OBJECT -> {
        Map<String, @Nullable Object> object = new HashMap<>();
        while (tokens.nextValue() != JsonToken.END_OBJECT) {
          object.put(tokens.currentName(), read(tokens, kind));
        }
        yield object;
      }
      case START_ARRAY -> {
        List<@Nullable Object> array = new ArrayList<>();
        while (tokens.nextToken() != JsonToken.END_ARRAY) {
          array.add(read(tokens, kind));
        }
        yield array;
      }
      case VALUE_NULL -> null;
      case VALUE_TRUE, VALUE_FALSE -> tokens.getBooleanValue();
      case VALUE_NUMBER_INT -> {
        long integer = tokens.getLongValue();
        boolean isTooLong = integer >= JSON_INTEGER_END || integer <= -JSON_INTEGER_END;
        yield kind == FieldKind.JSON && isTooLong ? Long.toString(integer) : (Object) integer;
      }
      case VALUE_NUMBER_FLOAT -> tokens.getNumberValueExact();
      case VALUE_EMBEDDED_OBJECT ->
          kind == FieldKind.BLOB
              ? HexFormat.of().formatHex(tokens.getBinaryValue())
              : Base64.getEncoder().encodeToString(tokens.getBinaryValue());
      default -> tokens.getText();
    };
  }

  static void write(JsonGenerator tokens, FieldKind kind, Value value) throws IOException {
    switch (value) {
      case Value.Null _ -> tokens.writeNull();
      case Value.Bool(boolean flag) -> tokens.writeBoolean(flag);
      case Value.Int(long whole) -> tokens.writeNumber(whole);
      case Value.Float32(float real) -> tokens.writeNumber(real);
      case Value.Float64(double real) -> writeFloat(tokens, kind, real);
      case Value.Text(String text) -> writeText(tokens, kind, text);
      case Value.Items(var items) -> {
        tokens.writeStartArray();
        for (Value element : items) {
          write(tokens, kind, element);
        }
        tokens.writeEndArray();
      }
      case Value.Fields(var fields) -> {
        tokens.writeStartObject();
        for (Map.Entry<String, Value> field : fields.entrySet()) {
          tokens.writeFieldName(field.getKey());
          write(tokens, kind, field.getValue());
        }
        tokens.writeEndObject();
      }
    }
  }

  /** Writes the integers of a JSON field as a JSON parser would read them. */
  private static void writeFloat(JsonGenerator tokens, FieldKind kind, double number)
      throws IOException {
    long integer = (long) number;
    if (kind != FieldKind.JSON
        || Double.compare(number, (double) integer) != 0
        || Math.abs(number) >= JSON_INTEGER_END) {
      tokens.writeNumber(number);
    } else if (integer == (int) integer) {
      tokens.writeNumber((int) integer);
    } else {
      tokens.writeNumber(integer);
    }
  }

  private static void writeText(JsonGenerator tokens, FieldKind kind, String text)
      throws IOException {
    if (kind == FieldKind.BLOB) {
      tokens.writeEmbeddedObject(HexFormat.of().parseHex(text));
    } else {
      tokens.writeString(text);
    }
  }
}
