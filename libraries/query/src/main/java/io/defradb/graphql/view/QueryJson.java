package io.defradb.graphql.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.FieldCollector;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.json.JsonTrees;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the validated GraphQL query that defines a database view into the JSON stored in the
 * view's description. Missing values are null.
 *
 * <pre>
 * selection  {Name, Alias, Fields, Limit, Offset, OrderBy, Filter, DocIDs, CID, GroupBy, ShowDeleted}
 * aggregate  {Name, Alias, Targets: [{Limit, Offset, OrderBy, Filter, HostName, ChildName}]}
 * similarity {Name, Alias, Vector, Target}
 * field      {Name, Alias}
 * </pre>
 */
final class QueryJson {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final FieldCollector fieldCollector;

  QueryJson(FieldCollector fieldCollector) {
    this.fieldCollector = fieldCollector;
  }

  /** Serializes the first field of {@code operation}. */
  ObjectNode first(Document.Operation operation) {
    return node(fieldCollector.spread(operation.children()).getFirst());
  }

  private ObjectNode node(Node.Field field) {
    ObjectNode node = JSON.objectNode();
    node.put("Name", field.name());
    node.put("Alias", field.alias());
    List<Node> children = field.children();
    if (children != null) {
      select(field, children, node);
    } else if (field.name().equals(ViewQueryNames.SIMILARITY)) {
      similarity(field, node);
    } else if (ViewQueryNames.AGGREGATES.contains(field.name()) && !field.arguments().isEmpty()) {
      ArrayNode targets = node.putArray("Targets");
      field.arguments().forEach(it -> targets.add(target(it)));
    }
    return node;
  }

  private void select(Node.Field field, List<Node> children, ObjectNode node) {
    if (!value(field.argument("bucket")).isNull()) { // peers would ignore it
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "the query of a view cannot have a bucket: use it in the query that reads the view");
    }
    ArrayNode fields = node.putArray("Fields");
    fieldCollector.spread(children).forEach(child -> fields.add(node(child)));
    node.set("Limit", value(field.argument("limit")));
    node.set("Offset", value(field.argument("offset")));
    node.set("OrderBy", order(field.argument("order")));
    node.set("Filter", conditions(field.argument("filter")));
    node.set("DocIDs", list(value(field.argument("docID"))));
    node.set("CID", value(field.argument("cid")));
    JsonNode groupBy = list(value(field.argument("groupBy")));
    node.set("GroupBy", groupBy.isNull() ? groupBy : JSON.objectNode().set("Fields", groupBy));
    node.put("ShowDeleted", value(field.argument("showDeleted")).asBoolean());
  }

  private static void similarity(Node.Field field, ObjectNode node) {
    for (Node.Argument argument : field.arguments()) {
      node.set("Vector", value(argument.value()).path("vector"));
      node.put("Target", argument.name());
    }
  }

  private static ObjectNode target(Node.Argument argument) {
    Literal selector = argument.value();
    ObjectNode target = JSON.objectNode();
    target.set("Limit", value(member(selector, "limit")));
    target.set("Offset", value(member(selector, "offset")));
    target.set("OrderBy", order(member(selector, "order")));
    target.set("Filter", conditions(member(selector, "filter")));
    target.put("HostName", argument.name());
    target.put("ChildName", value(member(selector, "field")).asText("")); // empty, not null
    return target;
  }

  private static @Nullable Literal member(Literal object, String name) {
    if (object instanceof Literal.ObjectValue objectValue) {
      for (Literal.Member member : objectValue.members()) {
        if (member.name().equals(name)) {
          return member.value();
        }
      }
    }
    return null;
  }

  private static JsonNode conditions(@Nullable Literal filter) {
    JsonNode conditions = value(filter);
    return conditions.isNull() ? conditions : JSON.objectNode().set("Conditions", conditions);
  }

  /** Serializes an order. The order of an array is a direction without field names. */
  private static JsonNode order(@Nullable Literal order) {
    if (order == null || order instanceof Literal.Null) {
      return JSON.nullNode();
    }
    ArrayNode conditions = JSON.arrayNode();
    switch (order) {
      case Literal.EnumValue direction -> conditions.add(condition(JSON.nullNode(), direction));
      case Literal.ListValue(var items) -> items.forEach(item -> addCondition(item, conditions));
      default -> addCondition(order, conditions);
    }
    return JSON.objectNode().set("Conditions", conditions);
  }

  private static void addCondition(Literal item, ArrayNode conditions) {
    ArrayNode path = JSON.arrayNode();
    Literal inside = item;
    while (inside instanceof Literal.ObjectValue objectValue && !objectValue.members().isEmpty()) {
      Literal.Member only = objectValue.members().getFirst();
      path.add(only.name());
      inside = only.value();
    }
    if (inside instanceof Literal.EnumValue direction) {
      conditions.add(condition(path, direction));
    }
  }

  private static ObjectNode condition(JsonNode path, Literal.EnumValue direction) {
    ObjectNode condition = JSON.objectNode();
    condition.set("Fields", path);
    condition.put("Direction", direction.name());
    return condition;
  }

  /** Wraps a single value in a list. */
  private static JsonNode list(JsonNode value) {
    return value.isNull() || value.isArray() ? value : JSON.arrayNode().add(value);
  }

  private static JsonNode value(@Nullable Literal literal) {
    return switch (literal) {
      case null -> JSON.nullNode();
      case Literal.Null _, Literal.Variable _ -> JSON.nullNode();
      case Literal.Int(String digits) -> integer(new BigInteger(digits));
      case Literal.Float(String digits) -> JsonTrees.number(new BigDecimal(digits));
      case Literal.Text(String text) -> JSON.textNode(text);
      case Literal.Bool(boolean flag) -> JSON.booleanNode(flag);
      case Literal.EnumValue(String name) -> JSON.textNode(name);
      case Literal.ListValue(var items) ->
          JSON.arrayNode().addAll(items.stream().map(QueryJson::value).toList());
      case Literal.ObjectValue(var members) -> {
        ObjectNode object = JSON.objectNode();
        members.forEach(member -> object.set(member.name(), value(member.value())));
        yield object;
      }
    };
  }

  /** Returns the same node type as a parser, so that a test operation of a patch finds it equal. */
  private static JsonNode integer(BigInteger value) {
    if (value.bitLength() < Integer.SIZE) {
      return JSON.numberNode(value.intValue());
    }
    return value.bitLength() < Long.SIZE
        ? JSON.numberNode(value.longValue())
        : JSON.numberNode(value);
  }
}
