package io.defradb.graphql.execution;

import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.OperationParser;
import io.defradb.graphql.syntax.SyntaxLimits;
import io.defradb.query.filter.FilterOperators;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints a GraphQL request for a log, with {@code ?} in place of every value. */
public final class RequestShape {
  private static final int SHOWN_CHARS_MAX = 2000;
  private static final int PARSED_CHARS_MAX = 1 << 16;

  /** The arguments that are documents. The keys in their JSON are values, too. */
  private static final Set<String> DOCUMENTS = Set.of("input", "create", "update");

  /** The arguments whose unquoted words are names. In JSON, such a word is a string. */
  private static final Set<String> NAMES = Set.of("order", "groupBy", "bucket", "field");

  private RequestShape() {}

  /** Returns the shape of a valid request. Of a very long request, it returns only the length. */
  public static String of(GraphqlRequest request) {
    if (request.query().length() > PARSED_CHARS_MAX) {
      return "(" + request.query().length() + " characters)";
    }
    Document document = OperationParser.parse(request.query(), SyntaxLimits.DEFAULT);
    var text = new StringBuilder();
    for (Document.Operation operation : document.operations()) {
      if (request.operationName().isEmpty() || request.operationName().equals(operation.name())) {
        text.append(operation.kind().name().toLowerCase(Locale.ROOT))
            .append(operation.name() == null ? "" : " " + operation.name())
            .append(selections(operation.children()));
      }
    }
    for (Document.Fragment fragment : document.fragments()) {
      text.append(" fragment ").append(fragment.name()).append(selections(fragment.children()));
    }
    return text.length() > SHOWN_CHARS_MAX
        ? text.substring(0, SHOWN_CHARS_MAX) + "..."
        : text.toString();
  }

  private static String selections(@Nullable List<Node> nodes) {
    return nodes == null ? "" : " { " + join(nodes, RequestShape::selection, " ") + " }";
  }

  private static String selection(Node node) {
    return switch (node) {
      case Node.Field field -> {
        String arguments = join(field.arguments(), RequestShape::argument, ", ");
        yield (field.alias() == null ? "" : field.alias() + ": ")
            + field.name()
            + (arguments.isEmpty() ? "" : "(" + arguments + ")")
            + selections(field.children());
      }
      case Node.Spread spread -> "..." + spread.fragment();
      case Node.Inline inline -> "..." + selections(inline.children());
    };
  }

  private static String argument(Node.Argument argument) {
    return DOCUMENTS.contains(argument.name())
        ? argument.name() + ": ?"
        : member(argument.name(), argument.value(), false, false);
  }

  private static String member(String name, Literal value, boolean isFilter, boolean hasNames) {
    boolean isOperand = FilterOperators.find(name) != null;
    boolean isInFilter = isFilter || name.equals("filter");
    boolean isOfNames = !isInFilter && (hasNames || NAMES.contains(name));
    return name + ": " + (isOperand ? "?" : literal(value, isInFilter, isOfNames));
  }

  private static String literal(Literal value, boolean isFilter, boolean hasNames) {
    return switch (value) {
      case Literal.ObjectValue(var members) ->
          "{" + join(members, it -> member(it.name(), it.value(), isFilter, hasNames), ", ") + "}";
      case Literal.ListValue(var items)
          when hasNames || items.stream().anyMatch(Literal.ObjectValue.class::isInstance) ->
          "[" + join(items, it -> literal(it, isFilter, hasNames), ", ") + "]";
      case Literal.Variable _ -> value.toString();
      case Literal.EnumValue(String name) when hasNames -> name;
      default -> "?";
    };
  }

  private static <T> String join(List<T> items, Function<T, String> text, String separator) {
    return items.stream().map(text).collect(Collectors.joining(separator));
  }
}
