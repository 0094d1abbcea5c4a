package io.defradb.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.DoubleNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Converts between JSON text and Jackson's trees without an {@code ObjectMapper}, which loads some
 * 400 classes. It serves the code that starts, requests and client commands run. Safe for use by
 * many threads.
 */
public final class JsonTrees {
  private static final JsonFactory TEXTS = new JsonFactory();
  private static final JsonTrees PLAIN = new JsonTrees(JsonNodeFactory.instance, Fractions.DOUBLES);
  private static final JsonTrees LOSSLESS =
      new JsonTrees(JsonNodeFactory.instance, Fractions.DOUBLES_IF_EQUAL);

  private enum Fractions {
    DOUBLES,
    DOUBLES_IF_EQUAL,
    DECIMALS
  }

  private final JsonNodeFactory nodes;
  private final Fractions fractions;

  private JsonTrees(JsonNodeFactory nodes, Fractions fractions) {
    this.nodes = nodes;
    this.fractions = fractions;
  }

  /** Returns a reader that keeps all digits of fractions, as decimals. */
  public static JsonTrees exact(JsonNodeFactory nodes) {
    return new JsonTrees(nodes, Fractions.DECIMALS);
  }

  /** Parses a text that is one value. Fractions become doubles. */
  public static JsonNode parse(byte[] json) throws IOException {
    return PLAIN.read(json);
  }

  /** Parses a text that is one value. Fractions become the nodes of {@link #number}. */
  public static JsonNode parseLossless(byte[] json) throws IOException {
    return LOSSLESS.read(json);
  }

  /** Returns a double if that is printed as an equal number, and otherwise the decimal. */
  public static JsonNode number(BigDecimal number) {
    double nearest = number.doubleValue();
    return Double.isFinite(nearest) && BigDecimal.valueOf(nearest).compareTo(number) == 0
        ? DoubleNode.valueOf(nearest)
        : DecimalNode.valueOf(number);
  }

  private JsonNode read(byte[] json) throws IOException {
    try (JsonParser parser = TEXTS.createParser(json)) {
      JsonNode tree = read(parser);
      if (tree == null) {
        throw new JsonParseException(parser, "no value");
      }
      return tree;
    }
  }

  /** Parses the first value of a text and ignores the rest. A blank text gives a missing node. */
  public static JsonNode parseFirst(byte[] json) throws IOException {
    try (JsonParser parser = TEXTS.createParser(json)) {
      JsonToken first = parser.nextToken();
      return first == null ? PLAIN.nodes.missingNode() : PLAIN.value(parser, first);
    }
  }

  /** Returns a tree as compact UTF-8. */
  public static byte[] toBytes(JsonNode tree) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (JsonParser tokens = tree.traverse();
        JsonGenerator generator = TEXTS.createGenerator(bytes)) {
      tokens.nextToken();
      generator.copyCurrentStructure(tokens);
    }
    return bytes.toByteArray();
  }

  /**
   * Reads the only value of a parser, which must limit the depth. Of members with equal names, the
   * last one counts.
   *
   * @return {@code null} if the text is blank
   */
  public @Nullable JsonNode read(JsonParser parser) throws IOException {
    JsonToken first = parser.nextToken();
    if (first == null) {
      return null;
    }
    JsonNode tree = value(parser, first);
    if (parser.nextToken() != null) {
      throw new JsonParseException(parser, "more than one value");
    }
    return tree;
  }

  private JsonNode value(JsonParser parser, JsonToken token) throws IOException {
    return switch (token) {
      case START_OBJECT -> object(parser);
      case START_ARRAY -> array(parser);
      case VALUE_STRING -> nodes.textNode(parser.getText());
      case VALUE_NUMBER_INT -> integer(parser);
      case VALUE_NUMBER_FLOAT -> fraction(parser);
      case VALUE_TRUE, VALUE_FALSE -> nodes.booleanNode(token == JsonToken.VALUE_TRUE);
      case VALUE_NULL -> nodes.nullNode();
      default -> throw new JsonParseException(parser, "no value: " + token);
    };
  }

  private ObjectNode object(JsonParser parser) throws IOException {
    ObjectNode object = nodes.objectNode();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      object.set(parser.currentName(), value(parser, parser.nextToken()));
    }
    return object;
  }

  private ArrayNode array(JsonParser parser) throws IOException {
    ArrayNode array = nodes.arrayNode();
    for (JsonToken next = parser.nextToken();
        next != JsonToken.END_ARRAY;
        next = parser.nextToken()) {
      array.add(value(parser, next));
    }
    return array;
  }

  private JsonNode integer(JsonParser parser) throws IOException {
    return switch (parser.getNumberType()) {
      case INT -> nodes.numberNode(parser.getIntValue());
      case LONG -> nodes.numberNode(parser.getLongValue());
      default -> nodes.numberNode(parser.getBigIntegerValue());
    };
  }

  private JsonNode fraction(JsonParser parser) throws IOException {
    if (fractions == Fractions.DOUBLES || parser.isNaN()) {
      return nodes.numberNode(parser.getDoubleValue());
    }
    if (fractions == Fractions.DECIMALS) {
      return nodes.numberNode(parser.getDecimalValue());
    }
    try {
      return number(parser.getDecimalValue());
    } catch (NumberFormatException exponentTooLarge) {
      throw new JsonParseException(parser, "an exponent is too large", exponentTooLarge);
    }
  }
}
