package io.defradb.embedded;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.ValueCbor;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.PlainJson;
import io.defradb.json.SignedZeros;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.nio.file.Path;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts the Java objects of the embedded database's API to the input of a {@link
 * ValueConverter}, and JSON results to maps, lists, strings and numbers.
 */
final class JavaValues {
  private static final ObjectMapper MAPPER =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxStringLength(Integer.MAX_VALUE)
                      .maxNameLength(Integer.MAX_VALUE)
                      .build())
              .build());

  private JavaValues() {}

  /** Parses JSON that this program has written. */
  static JsonNode parse(byte[] json) {
    try (JsonParser parser = new SignedZeros(MAPPER.createParser(json))) {
      return MAPPER.readTree(parser);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /**
   * Parses JSON that this program has written.
   *
   * @param floats the offsets of the numbers that are floats, however they are written
   */
  static JsonNode parse(byte[] json, BitSet floats) {
    var marked = new ByteArrayOutputStream(json.length + 2 * floats.cardinality());
    int copied = 0;
    for (int at = floats.nextSetBit(0); at >= 0; at = floats.nextSetBit(at + 1)) {
      int end = json[at] == '-' ? at + 1 : at;
      while (json[end] >= '0' && json[end] <= '9') {
        end++;
      }
      if (json[end] == ',' || json[end] == ']' || json[end] == '}') {
        marked.write(json, copied, end - copied);
        marked.write('.');
        marked.write('0');
        copied = end;
      }
    }
    marked.write(json, copied, json.length - copied);
    return parse(marked.toByteArray());
  }

  /**
   * Converts the fields of a document, or variables.
   *
   * @param role what the keys are, for error messages
   * @throws DefraException INVALID_VALUE for a value without a JSON form
   */
  static Map<String, @Nullable Object> input(
      Map<String, ? extends @Nullable Object> values, String role) {
    var input = new LinkedHashMap<String, @Nullable Object>();
    values.forEach((name, value) -> {
      try {
        input.put(name, input(value, 0));
      } catch (DefraException rejected) {
        throw rejected.with(role, name);
      }
    });
    return input;
  }

  private static @Nullable Object input(@Nullable Object value, int depth) {
    if (depth > ValueCbor.DEPTH_MAX) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE, "a value is nested too deeply, or contains itself");
    }
    return switch (value) {
      case null -> null;
      case Integer _, Short _, Byte _ -> ((Number) value).longValue();
      case Boolean _, Number _ -> value;
      case CharSequence text -> text.toString();
      case byte[] bytes -> HexFormat.of().formatHex(bytes);
      case Temporal time -> DateTimes.format(time);
      case Map<?, ?> map -> {
        var members = new LinkedHashMap<String, @Nullable Object>();
        map.forEach((name, member) -> members.put(String.valueOf(name), input(member, depth + 1)));
        if (members.size() < map.size()) {
          throw new DefraException(
              ErrorCode.INVALID_VALUE, "two keys of a map are equal as strings");
        }
        yield members;
      }
      default -> items(value, depth);
    };
  }

  private static List<@Nullable Object> items(Object value, int depth) {
    var items = new ArrayList<@Nullable Object>();
    // A path and a JSON tree are iterable, but they are not lists of their parts.
    if (value instanceof Iterable<?> all && !(value instanceof Path || value instanceof JsonNode)) {
      all.forEach(item -> items.add(input(item, depth + 1)));
    } else if (value.getClass().isArray()) {
      for (int i = 0; i < Array.getLength(value); i++) {
        items.add(input(Array.get(value, i), depth + 1));
      }
    } else {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the value has no JSON form; convert it to a string, a number, a list or a map",
          "Type",
          value.getClass().getName(),
          "Value",
          value);
    }
    return items;
  }

  /** Reads a document. Numbers have the type of their field, however they are written. */
  static Map<String, @Nullable Object> document(byte[] json, CollectionVersion collection) {
    return document(parse(json), collection);
  }

  static Map<String, @Nullable Object> document(JsonNode object, CollectionVersion collection) {
    Map<String, @Nullable Object> values = PlainJson.object(object);
    for (CollectionField field : collection.fields()) {
      if (isFloat(field)) {
        values.computeIfPresent(field.name(), (name, value) -> toDouble(value));
      }
    }
    return values;
  }

  private static boolean isFloat(CollectionField field) {
    if (!(field.kind() instanceof SchemaFieldKind.Scalar scalar)) {
      return false;
    }
    FieldKind element = scalar.kind().element();
    FieldKind kind = element == null ? scalar.kind() : element;
    return kind == FieldKind.FLOAT64 || kind == FieldKind.FLOAT32;
  }

  private static @Nullable Object toDouble(@Nullable Object value) {
    if (value instanceof List<?> items) {
      return items.stream().map(JavaValues::toDouble).toList();
    }
    return value instanceof Number number ? (Object) number.doubleValue() : value;
  }
}
