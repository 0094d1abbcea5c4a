package io.defradb.connect.iceberg.column;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.ByteBuffers;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Converts the values of a field to the type of an existing column, if that loses nothing. */
final class Conversions {
  private Conversions() {}

  /**
   * Returns the conversion of values that are not null, or null if the column cannot have them. The
   * conversion throws if a single value does not fit.
   */
  static @Nullable UnaryOperator<Object> of(Schema field, Type column) {
    if (field.type() == Schema.Type.ARRAY) {
      return column.isListType() ? list(field.valueSchema(), column.asListType()) : null;
    }
    FieldType own = FieldType.of(field);
    if (own == null) {
      return null;
    }
    Type.TypeID from = own.type().typeId();
    UnaryOperator<Object> natural = own.toIceberg();
    if (column instanceof Types.DecimalType decimal) {
      return switch (from) {
        case DECIMAL, STRING, INTEGER, LONG -> value -> decimal(natural.apply(value), decimal);
        default -> null;
      };
    }
    if (own.type().equals(column)) {
      return natural;
    }
    return switch (column.typeId()) {
      case LONG ->
          from == Type.TypeID.INTEGER || from == Type.TypeID.TIMESTAMP ? toLong(field) : null;
      case DOUBLE -> from == Type.TypeID.FLOAT ? value -> ((Float) value).doubleValue() : null;
      case STRING -> value -> value instanceof String ? value : text(natural.apply(value));
      default -> null;
    };
  }

  /** Returns a conversion that keeps the number of an integer or a timestamp in the event. */
  private static @Nullable UnaryOperator<Object> toLong(Schema field) {
    if (field.type() == Schema.Type.STRING) {
      return null;
    }
    return value ->
        value instanceof java.util.Date time ? time.getTime() : ((Number) value).longValue();
  }

  private static @Nullable UnaryOperator<Object> list(Schema items, Types.ListType column) {
    UnaryOperator<Object> conversion = of(items, column.elementType());
    if (conversion == null) {
      return null;
    }
    return list -> {
      List<@Nullable Object> converted = new ArrayList<>();
      for (Object item : (List<?>) list) {
        if (item == null && column.isElementRequired()) {
          throw new IllegalArgumentException("null element");
        }
        converted.add(item == null ? null : conversion.apply(item));
      }
      return converted;
    };
  }

  private static BigDecimal decimal(Object value, Types.DecimalType column) {
    BigDecimal number = new BigDecimal(value.toString()).stripTrailingZeros();
    long integerDigits = (long) number.precision() - number.scale();
    if (number.signum() != 0
        && (number.scale() > column.scale()
            || integerDigits > column.precision() - column.scale())) {
      throw new ArithmeticException("too many digits");
    }
    return number.setScale(column.scale());
  }

  private static String text(Object value) {
    if (value instanceof ByteBuffer bytes) {
      return Base64.getEncoder().encodeToString(ByteBuffers.toByteArray(bytes));
    }
    return value instanceof BigDecimal number ? number.toPlainString() : value.toString();
  }
}
