package io.defradb.cli.cell;

import io.defradb.document.DateTimes;
import io.defradb.document.FieldKind;
import io.defradb.document.NumberLiteral;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts values to the extended JSON of MongoDB. The content of JSON fields stays as it is.
 *
 * @param isCanonical whether numbers and dates name their types, too
 */
public record ExtendedJsonWriter(boolean isCanonical) {
  private static final Pattern OBJECT_ID = Pattern.compile("[0-9a-f]{24}");
  private static final Pattern HEX = Pattern.compile("[0-9a-f]*");
  private static final Pattern INTEGER = Pattern.compile("-?\\d+");

  /** Returns the tree for a value of a field. */
  public @Nullable Object write(Field field, @Nullable Object value) {
    if (value instanceof String text && field.isDecimal()) {
      return Map.of("$numberDecimal", text);
    }
    if (value instanceof String text
        && field.name().equals("_id")
        && OBJECT_ID.matcher(text).matches()) {
      return Map.of("$oid", text);
    }
    return write(field.kind(), value);
  }

  private @Nullable Object write(FieldKind kind, @Nullable Object value) {
    FieldKind element = kind.element();
    if (value == null) {
      return null;
    }
    if (element != null) {
      List<@Nullable Object> items = new ArrayList<>();
      JsonInput.items(value).forEach(item -> items.add(write(element, item)));
      return items;
    }
    String text = value.toString();
    return switch (kind) {
      case INT -> isCanonical ? Map.of(integerType(text), text) : value;
      case FLOAT64, FLOAT32 -> {
        String digits = INTEGER.matcher(text).matches() && text.length() < 16 ? text + ".0" : text;
        yield isCanonical ? Map.of("$numberDouble", digits) : new NumberLiteral(digits);
      }
      case DATE_TIME -> Map.of("$date", date(text));
      case BLOB -> text.length() % 2 == 0 && HEX.matcher(text).matches() ? binary(text) : value;
      default -> value;
    };
  }

  private static String integerType(String digits) {
    long number = Long.parseLong(digits);
    return number == (int) number ? "$numberInt" : "$numberLong";
  }

  /** Returns milliseconds only if they lose neither an offset nor a finer fraction. */
  private Object date(String text) {
    Instant instant = DateTimes.instant(text);
    boolean isMillis = text.endsWith("Z") && instant.getNano() % 1_000_000 == 0;
    return isMillis && (isCanonical || instant.isBefore(Instant.EPOCH))
        ? Map.of("$numberLong", Long.toString(instant.toEpochMilli()))
        : text;
  }

  private static Object binary(String hex) {
    String base64 = Base64.getEncoder().encodeToString(HexFormat.of().parseHex(hex));
    return Map.of("$binary", new TreeMap<>(Map.of("base64", base64, "subType", "00")));
  }
}
