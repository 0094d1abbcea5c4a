package io.defradb.graphql.introspection;

import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.parse.Inclusion;
import io.defradb.graphql.parse.InputValue;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.FieldCollector;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Executes a GraphQL introspection query ({@code __schema} or {@code __type}) and returns its JSON
 * result. Use one object per request.
 *
 * <p>Types refer to fields and fields to types, so a short request can demand a huge response; its
 * size and depth are limited.
 */
public final class Introspection {
  private static final int ANSWER_BYTES_MAX = 32 << 20;
  private static final int DEPTH_MAX = 100;

  private final TypeSystem types;
  private final MetaFields fields;
  private final FieldCollector fieldCollector;
  private final Map<String, InputValue> variables;
  private final JsonWriter out = new JsonWriter();

  private Introspection(
      TypeSystem types, FieldCollector fieldCollector, Map<String, InputValue> variables) {
    this.types = types;
    this.fields = new MetaFields(types);
    this.fieldCollector = fieldCollector;
    this.variables = variables;
  }

  /**
   * Returns whether the operation is an introspection query. Such a request needs only the types.
   */
  public static boolean isAsked(
      Document document,
      Document.Operation operation,
      Map<String, InputValue> variables,
      int fieldsMax) {
    if (operation.kind() != Document.Operation.Kind.QUERY) {
      return false;
    }
    for (Node.Field field :
        Inclusion.collector(document, variables, fieldsMax).spread(operation.children())) {
      if (field.name().equals("__schema") || field.name().equals("__type")) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns the JSON object for {@code data}, with sorted keys. All fields outside of introspection
   * are null.
   *
   * @throws DefraException TOO_LARGE when the request or the response exceeds its limit
   */
  public static Bytes answer(
      TypeSystem types,
      Document document,
      Document.Operation operation,
      Map<String, InputValue> variables,
      int fieldsMax) {
    var introspection =
        new Introspection(
            types.forClients(), Inclusion.collector(document, variables, fieldsMax), variables);
    introspection.root(operation);
    return Bytes.wrap(introspection.out.toBytes());
  }

  private void root(Document.Operation operation) {
    out.beginObject();
    for (Node.Field field : sorted(operation.children())) {
      out.name(field.responseName());
      switch (field.name()) {
        case "__schema" -> value(types, field, 0);
        case "__type" -> value(types.type(name(field)), field, 0);
        case "__typename" -> out.string(types.root(operation.kind()).name());
        default -> out.nullValue();
      }
    }
    out.endObject();
  }

  private String name(Node.Field field) {
    return switch (field.argument("name")) {
      case Literal.Variable(String name) ->
          variables.getOrDefault(name, InputValue.ScalarValue.NULL).text();
      case Literal.Text(String text) -> text;
      case null, default -> "";
    };
  }

  private Iterable<Node.Field> sorted(List<Node> nodes) {
    return new TreeMap<>(fieldCollector.merge(nodes)).values();
  }

  private void value(@Nullable Object value, Node.Field field, int depth) {
    switch (value) {
      case null -> out.nullValue();
      case String text -> out.string(text);
      case Boolean flag -> out.bool(flag);
      case List<?> items -> {
        out.beginArray();
        for (Object item : items) {
          value(item, field, depth);
        }
        out.endArray();
      }
      default -> object(value, field.children() == null ? List.of() : field.children(), depth + 1);
    }
  }

  private void object(Object object, List<Node> nodes, int depth) {
    if (depth > DEPTH_MAX || out.length() > ANSWER_BYTES_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "the introspection response is too large");
    }
    out.beginObject();
    for (Node.Field field : sorted(nodes)) {
      out.name(field.responseName());
      if (field.name().equals("__typename")) {
        out.string(MetaFields.typeName(object));
      } else {
        value(fields.value(object, field.name(), isDeprecatedShown(field)), field, depth);
      }
    }
    out.endObject();
  }

  private boolean isDeprecatedShown(Node.Field field) {
    return switch (field.argument("includeDeprecated")) {
      case Literal.Variable(String name) ->
          variables.get(name) instanceof InputValue.ScalarValue(Value.Bool(boolean flag)) && flag;
      case Literal.Bool(boolean flag) -> flag;
      case null, default -> false;
    };
  }
}
