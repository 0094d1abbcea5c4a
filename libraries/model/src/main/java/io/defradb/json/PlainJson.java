package io.defradb.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts Jackson JSON trees, such as GraphQL variables, filters and results, to plain Java maps,
 * lists and scalars. The conversion of field values accepts this form.
 */
public final class PlainJson {
  private PlainJson() {}

  /** Returns a map that converts each member on access: a request may use only some. */
  public static Map<String, @Nullable Object> members(JsonNode object) {
    return new AbstractMap<>() {
      @Override
      public boolean containsKey(Object name) {
        return object.has((String) name);
      }

      @Override
      public @Nullable Object get(Object name) {
        return object.has((String) name) ? value(object.get((String) name)) : null;
      }

      @Override
      public Set<Entry<String, @Nullable Object>> entrySet() {
        return object(object).entrySet();
      }
    };
  }

  public static Map<String, @Nullable Object> object(JsonNode object) {
    var members = new LinkedHashMap<String, @Nullable Object>();
    object.properties().forEach(member -> members.put(member.getKey(), value(member.getValue())));
    return members;
  }

  private static @Nullable Object value(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> object(node);
      case ARRAY -> list(node);
      case STRING -> node.textValue();
      case BOOLEAN -> node.booleanValue();
      case NUMBER -> number(node);
      case NULL, MISSING -> null;
      case BINARY, POJO -> throw new IllegalArgumentException("not JSON: " + node.getNodeType());
    };
  }

  private static List<@Nullable Object> list(JsonNode array) {
    var items = new ArrayList<@Nullable Object>(array.size());
    array.forEach(item -> items.add(value(item)));
    return items;
  }

  private static Number number(JsonNode node) {
    if (node.isIntegralNumber()) {
      return node.canConvertToLong() ? (Number) node.longValue() : node.bigIntegerValue();
    }
    if (!node.isBigDecimal()) {
      return node.doubleValue();
    }
    // A number that was written with a fraction or an exponent must not look like an integer.
    BigDecimal decimal = node.decimalValue();
    return decimal.scale() == 0 ? decimal.setScale(1) : decimal;
  }
}
