package io.defradb.connect.iceberg.column;

import io.defradb.connect.consumer.FieldEncodings;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.types.Type;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * The form that the values of a field take in a column. Two encodings can store the same value of
 * the node differently in one type, such as a Blob in hexadecimal and in base64.
 *
 * @param name is stored in the table, so existing names must not change
 */
record Encoding(String name) {
  private static final String STRING_PREFIX = "string:";

  /** The type of the column says everything about its values. */
  private static final Encoding VALUE = new Encoding("value");

  /** The source does not say whether it has masked or encoded this string. */
  private static final Encoding ANY_STRING = new Encoding("string");

  /** Returns the encoding of a field in a column that can store it. */
  static Encoding of(Schema document, Field field, Type column) {
    return of(field.schema(), declared(document, field.name()), column);
  }

  private static Encoding of(Schema field, @Nullable String declared, Type column) {
    if (field.type() == Schema.Type.ARRAY) {
      return of(field.valueSchema(), declared, column.asListType().elementType());
    }
    boolean isText = column.typeId() == Type.TypeID.STRING;
    if (field.type() == Schema.Type.STRING) {
      if ("io.debezium.data.Json".equals(field.name())) {
        return new Encoding("json");
      }
      if (declared == null) {
        return isText ? ANY_STRING : VALUE;
      }
      return isText || !declared.equals(FieldEncodings.PLAIN)
          ? new Encoding(STRING_PREFIX + declared)
          : VALUE;
    }
    if (Timestamp.LOGICAL_NAME.equals(field.name())) { // The source has cut off further digits.
      return new Encoding("milliseconds");
    }
    if (Decimal.LOGICAL_NAME.equals(field.name())) {
      return isText
          ? new Encoding("decimal:" + field.parameters().get(Decimal.SCALE_FIELD))
          : VALUE;
    }
    Type own = Objects.requireNonNull(FieldType.of(field)).type();
    return switch (own.typeId()) {
      case DATE, TIME, TIMESTAMP ->
          column.typeId() == Type.TypeID.LONG ? new Encoding(field.name()) : ofType(own, isText);
      default -> field.name() == null ? ofType(own, isText) : new Encoding(field.name());
    };
  }

  private static Encoding ofType(Type own, boolean isText) {
    if (!isText) {
      return VALUE;
    }
    return new Encoding(
        switch (own.typeId()) {
          case INTEGER, LONG -> "integer";
          case BINARY -> "bytes in base64";
          default -> own.toString();
        });
  }

  private static @Nullable String declared(Schema document, String field) {
    Map<String, String> parameters = Objects.requireNonNullElse(document.parameters(), Map.of());
    return FieldEncodings.declared(parameters.get(FieldEncodings.PARAMETER), field);
  }

  /** Returns whether values in both encodings may share a column. */
  boolean agreesWith(Encoding other) {
    return equals(other) || refines(other) || other.refines(this);
  }

  /** Returns whether this encoding says what {@code other} leaves open. */
  boolean refines(Encoding other) {
    return other.equals(ANY_STRING) && name.startsWith(STRING_PREFIX);
  }
}
