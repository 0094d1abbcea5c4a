package io.defradb.graphql.execution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.OperationParser;
import io.defradb.graphql.syntax.SyntaxLimits;
import io.defradb.json.JsonTrees;
import io.defradb.v019.json.JsonBody;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Converts a filter that a user has written as JSON or as in GraphQL to JSON. */
public final class FilterText {
  private static final Pattern JSON_START = Pattern.compile("\\{\\s*\"");

  private FilterText() {}

  /** Converts an object, or a string with a filter. Throws errors of category INVALID. */
  public static String toJson(JsonNode filter) {
    return filter.isObject()
        ? filter.toString()
        : toJson(filter.isTextual() ? filter.textValue() : "");
  }

  /** Converts a filter; GraphQL needs no outer braces. Throws errors of category INVALID. */
  public static String toJson(String filter) {
    String text = filter.strip();
    if (JSON_START.matcher(text).lookingAt()) {
      try {
        return JsonTrees.parseLossless(text.getBytes(StandardCharsets.UTF_8)).toString();
      } catch (IOException malformed) {
        throw new DefraException(ErrorCode.INVALID_JSON, "the filter is not valid JSON", malformed);
      }
    }
    boolean isObject = text.startsWith("{");
    Literal.ObjectValue conditions =
        OperationParser.parseObject(isObject ? text : "{" + text + "}", SyntaxLimits.DEFAULT);
    if (!isObject && conditions.members().isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "the filter has no conditions; {} selects all documents");
    }
    return json(conditions).toString();
  }

  private static JsonNode json(Literal literal) {
    JsonNodeFactory nodes = JsonNodeFactory.instance;
    return switch (literal) {
      case Literal.Int _, Literal.Float _, Literal.Bool _ -> JsonBody.parse(literal.toString());
      case Literal.Null _ -> nodes.nullNode();
      case Literal.Text(String text) -> nodes.textNode(text);
      case Literal.ListValue(var items) ->
          nodes.arrayNode().addAll(items.stream().map(FilterText::json).toList());
      case Literal.ObjectValue object -> object(object);
      case Literal.EnumValue _, Literal.Variable _ ->
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT, "a string in a filter needs quotes", "Value", literal);
    };
  }

  private static JsonNode object(Literal.ObjectValue literal) {
    ObjectNode object = JsonNodeFactory.instance.objectNode();
    for (Literal.Member member : literal.members()) {
      if (object.replace(member.name(), json(member.value())) != null) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "the filter repeats a name; combine the conditions with _and",
            "Name",
            member.name());
      }
    }
    return object;
  }
}
