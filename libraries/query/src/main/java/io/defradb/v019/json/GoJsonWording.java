package io.defradb.v019.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonDecoder;
import io.defradb.json.JsonPlace;
import io.defradb.json.JsonType;
import io.defradb.json.JsonType.Int;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.MapOf;
import io.defradb.json.JsonType.ObjectOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.json.JsonWording;
import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats JSON decoding errors with the wording of Go's {@code encoding/json}, so that API clients
 * get the same messages as from the Go implementation of DefraDB. The names of shapes and integers
 * are Go types with their packages. A remedy in plain words follows the Go type.
 */
public final class GoJsonWording implements JsonWording {
  private static final Pattern CHARACTER =
      Pattern.compile("Un(?:expected character \\(|recognized token )'(.)");

  /** Returns a decoder whose errors have these words and that code. */
  public static JsonDecoder decoder(ErrorCode code) {
    return new JsonDecoder(new GoJsonWording(), code);
  }

  /**
   * Returns the message for an outermost value of the wrong type.
   *
   * @param wanted the expected Go type
   * @param expected the JSON type of that Go type
   */
  public static String wrongType(JsonNode found, String wanted, JsonType expected) {
    return "json: cannot unmarshal "
        + kind(found)
        + " into Go value of type "
        + wanted
        + remedy(expected);
  }

  private static String remedy(JsonType wanted) {
    String name =
        wanted == Simple.TEXT ? "string" : wanted == Simple.FLAG ? "boolean" : wanted.description();
    return "; give a JSON " + name;
  }

  /** Returns Go's name for the type of a JSON value. */
  public static String kind(JsonNode found) {
    return found.isBoolean() ? "bool" : found.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  @Override
  public String wrongType(JsonNode found, JsonType wanted, @Nullable JsonPlace place) {
    boolean isNumberShown =
        wanted instanceof Int || wanted == Simple.NUMBER || wanted == Simple.INTEGER;
    return "json: cannot unmarshal "
        + kind(found)
        + (isNumberShown ? number(found) : "")
        + (place == null ? " into Go value" : " into Go struct field " + field(place))
        + " of type "
        + type(wanted)
        + remedy(wanted);
  }

  /** Returns a number as it was written, after a space, but a large one without a decimal point. */
  private static String number(JsonNode found) {
    if (!found.isNumber() || found.isDouble() && Double.isInfinite(found.doubleValue())) {
      return "";
    }
    if (Double.isFinite(found.doubleValue())) {
      return " " + found;
    }
    BigDecimal decimal = found.decimalValue();
    return " " + decimal.unscaledValue() + (decimal.scale() == 0 ? "" : "e" + -decimal.scale());
  }

  /**
   * Returns the name of the innermost struct, and the path from the outermost one. The name is
   * empty for a struct without one, whose shape is called by its definition.
   */
  private static String field(JsonPlace place) {
    JsonPlace owner = place;
    while (owner.object().isSeparate() && owner.outer() != null) {
      owner = owner.outer();
    }
    String struct = owner.object().shape().name();
    String name =
        struct.startsWith("struct {") ? "" : struct.substring(struct.lastIndexOf('.') + 1);
    return name + "." + place.path();
  }

  private static String type(JsonType type) {
    return switch (type) {
      case Int integer -> integer.name();
      case ObjectOf object -> object.shape().name();
      case ListOf(JsonType parts) -> "[]" + element(parts);
      case MapOf(JsonType parts) ->
          "map[string]" + (parts instanceof ObjectOf ? "*" : "") + type(parts);
      case Simple.ANY -> "interface {}";
      case Simple.RAW -> "json.RawMessage";
      case Simple.TEXT -> "string";
      case Simple.FLAG -> "bool";
      case Simple.NUMBER -> "float64";
      case Simple.INTEGER -> "int64";
      case Simple.OBJECT -> "map[string]interface {}";
    };
  }

  /**
   * A struct with a decoder of its own is decoded as an unexported twin, but listed by its name.
   */
  private static String element(JsonType type) {
    String name = type(type);
    int start = name.lastIndexOf('.') + 1;
    return type instanceof ObjectOf object && object.isSeparate()
        ? name.substring(0, start)
            + Character.toUpperCase(name.charAt(start))
            + name.substring(start + 1)
        : name;
  }

  @Override
  public String malformed(String reason) {
    Matcher character = CHARACTER.matcher(reason);
    if (!character.find()) {
      return "invalid JSON";
    }
    String place =
        reason.contains("colon")
            ? "after object key"
            : reason.contains("Object entries")
                ? "after object key:value pair"
                : reason.contains("Array entries")
                    ? "after array element"
                    : reason.contains("field name")
                        ? "looking for beginning of object key string"
                        : "looking for beginning of value";
    return "invalid character '" + character.group(1) + "' " + place;
  }
}
