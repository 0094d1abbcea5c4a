package io.defradb.connect.sink.mapping;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.document.FieldKind;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Derives the units and scales that a record's schema declares and its stored values do not show.
 * If they change, a time in a numeric field changes its meaning, and a decimal key its document.
 */
final class ColumnUnits {
  /**
   * The prefix of the schema parameters that Debezium adds for {@code
   * datatype.propagate.source.type}.
   */
  private static final String COLUMN = "__debezium.source.column.";

  private static final Pattern DECIMAL = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?");
  private static final Set<String> DECIMAL_TYPES = Set.of("NUMERIC", "DECIMAL", "NUMBER");
  private static final Set<FieldKind> NUMBERS =
      Set.of(FieldKind.INT, FieldKind.FLOAT32, FieldKind.FLOAT64);

  private ColumnUnits() {}

  /** Returns the scales of decimal keys and the units of times in numeric fields, by field. */
  static Map<String, String> of(
      RecordFields key, @Nullable RecordFields values, CollectionSchema shape) {
    Map<String, String> units = new TreeMap<>();
    key.entries()
        .forEach((name, entry) -> {
          String scale = parameter(entry, "scale");
          if (!scale.isEmpty()
              && isOfDecimalColumn(entry)
              && shape.kinds().get(name) == FieldKind.STRING) {
            units.put(name, "scale " + scale);
          }
        });
    if (values != null) {
      values
          .entries()
          .forEach((name, entry) -> {
            String unit =
                entry.value() == null ? null : timeUnit(entry.schema(), shape.kinds().get(name));
            if (unit != null) {
              units.put(name, unit);
            }
          });
    }
    return units;
  }

  /** Returns the fields of a converted key whose strings may come from a decimal column. */
  static Set<String> possibleDecimals(RecordFields fields, JsonNode key) {
    Set<String> names = new TreeSet<>();
    fields
        .entries()
        .forEach((name, entry) -> {
          String type = sourceType(entry);
          if (isDecimal(key.path(name).textValue())
              && (type.isEmpty() || DECIMAL_TYPES.contains(type))) {
            names.add(name);
          }
        });
    return names;
  }

  /**
   * Returns the fields of a converted key whose strings are numbers. An integer has only one
   * spelling, so it counts only where it refers to another key.
   */
  static Set<String> numbers(
      RecordFields fields, JsonNode key, @Nullable CollectionSchema shape, boolean isForeign) {
    Set<String> names = new TreeSet<>();
    fields
        .entries()
        .forEach((name, entry) -> {
          boolean isNumber =
              FieldTypes.isDecimal(entry)
                  || (shape != null && shape.decimals().contains(name))
                  || (entry.value() instanceof Number
                      && (isForeign || FieldTypes.of(entry) != FieldKind.INT));
          if (isNumber && isDecimal(key.path(name).textValue())) {
            names.add(name);
          }
        });
    return names;
  }

  /** Returns whether two values of keys are strings with the same number. */
  static boolean isSameNumber(JsonNode first, JsonNode second) {
    return isDecimal(first.textValue())
        && isDecimal(second.textValue())
        && new BigDecimal(first.textValue()).compareTo(new BigDecimal(second.textValue())) == 0;
  }

  /** Returns whether Debezium has marked a value as coming from a decimal column. */
  static boolean isOfDecimalColumn(RecordFields.Entry entry) {
    return DECIMAL_TYPES.contains(sourceType(entry));
  }

  /** Returns whether a string looks like a fraction, and its schema does not say what it is. */
  static boolean isUndeclaredFraction(RecordFields.Entry entry) {
    return entry.value() instanceof String text
        && text.contains(".")
        && isDecimal(text)
        && sourceType(entry).isEmpty();
  }

  private static boolean isDecimal(@Nullable String text) {
    return text != null && DECIMAL.matcher(text).matches();
  }

  private static @Nullable String timeUnit(@Nullable Schema schema, @Nullable FieldKind kind) {
    if (schema == null || kind == null) {
      return null;
    }
    if (schema.type() == Schema.Type.ARRAY) {
      return timeUnit(schema.valueSchema(), kind.element());
    }
    return schema.name() != null && NUMBERS.contains(kind)
        ? TemporalValues.unit(schema.name())
        : null;
  }

  private static String sourceType(RecordFields.Entry entry) {
    return parameter(entry, "type").toUpperCase(Locale.ROOT);
  }

  private static String parameter(RecordFields.Entry entry, String name) {
    Map<String, String> parameters = entry.schema() == null ? null : entry.schema().parameters();
    return parameters == null ? "" : parameters.getOrDefault(COLUMN + name, "");
  }
}
