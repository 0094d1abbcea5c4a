package io.defradb.graphql.parse;

import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.Node;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.request.CommitSelect;
import io.defradb.request.Filter;
import io.defradb.request.Request;
import io.defradb.request.RootField;
import io.defradb.request.TopAggregate;
import io.defradb.request.TypeName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts a validated GraphQL operation and its variables into the request model that the query
 * planner reads. It is the entry point of this package.
 */
public final class RequestParser {
  private final TypeSystem types;
  private final TypeDef.ObjectType root;
  private final SelectionParser selections;
  private final MutationSelectionValidator changed;

  private RequestParser(
      TypeSystem types,
      TypeDef.ObjectType root,
      SelectionParser selections,
      MutationSelectionValidator changed) {
    this.types = types;
    this.root = root;
    this.selections = selections;
    this.changed = changed;
  }

  /**
   * Converts an operation. Throws INVALID_REQUEST for violations of rules that types cannot
   * express, and TOO_LARGE when fragments expand to more than {@code fieldsMax} fields.
   */
  public static Request parse(
      TypeSystem types,
      Document document,
      Document.Operation operation,
      Map<String, InputValue> variables,
      int fieldsMax) {
    var fieldCollector = Inclusion.collector(document, variables, fieldsMax);
    TypeDef.ObjectType root = types.root(operation.kind());
    var parser =
        new RequestParser(
            types,
            root,
            new SelectionParser(types, fieldCollector, new Literals(types, variables)),
            new MutationSelectionValidator(
                variables, Inclusion.collector(document, variables, fieldsMax)));
    var fields = new ArrayList<RootField>();
    for (Node.Field field : fieldCollector.merge(operation.children()).values()) {
      fields.add(parser.rootField(operation.kind(), field));
    }
    return switch (operation.kind()) {
      case QUERY -> new Request(Request.Operation.QUERY, fields, explain(operation));
      case MUTATION -> new Request(Request.Operation.MUTATION, fields, explain(operation));

      case SUBSCRIPTION -> new Request(Request.Operation.SUBSCRIPTION, fields, null);
    };
  }

  /** Returns a message for every selected field that groups do not have. */
  public static List<String> groupFaults(Request request) {
    return GroupKeys.faults(request);
  }

  /** Coerces a validated literal without variables. */
  public static InputValue coerce(TypeSystem types, TypeRef type, Literal literal) {
    return new Literals(types, Map.of()).coerce(type, literal);
  }

  /** Parses a filter that is given outside of a request. */
  public static Filter filter(TypeSystem types, String collection, InputValue inputValue) {
    Filter filter = new FilterParser(types).parse(collection, inputValue, List.of());
    return filter == null ? new Filter.And(List.of()) : filter;
  }

  /**
   * Parses the filter of a mutation that is given outside of a request.
   *
   * @throws io.defradb.error.DefraException INVALID_REQUEST for a condition without an operand
   */
  public static Filter changeFilter(TypeSystem types, String collection, InputValue inputValue) {
    if (inputValue.members().isEmpty()) {
      throw RequestErrors.of(
          "the filter is empty: to change all documents, send update_%1$s or delete_%1$s by GraphQL without filter and docID"
              .formatted(collection));
    }
    CompleteFilters.checkStrictly("filter", inputValue);
    return filter(types, collection, inputValue);
  }

  private RootField rootField(Document.Operation.Kind kind, Node.Field field) {
    String name = field.name();
    if (name.equals("__typename")) {
      return new TypeName(field.responseName(), root.name());
    }
    if (kind == Document.Operation.Kind.MUTATION) {
      changed.checkVariables(field);
      Arguments given = selections.arguments(root, field);
      changed.checkFilter(field, given);
      return new MutationParser(types, selections).parse(field, given);
    }
    Arguments arguments = selections.arguments(root, field);
    if (AggregateParser.FUNCTIONS.contains(name)) {
      return new TopAggregate(
          selections.aggregates().parse(field.responseName(), name, null, arguments));
    }
    return switch (name) {
      case "_" -> throw RequestErrors.of("key not found");
      case "commits", "_commits" ->
          selections.commits(field, CommitSelect.Kind.COMMITS, null, arguments);
      case "latestCommits", "_latestCommits" ->
          selections.commits(field, CommitSelect.Kind.LATEST_COMMITS, null, arguments);
      default -> selections.select(field, name, arguments);
    };
  }

  private static Request.@Nullable Explain explain(Document.Operation operation) {
    for (Node.Directive directive : operation.directives()) {
      if (directive.name().equals("explain")) {
        return explain(directive.arguments());
      }
    }
    return null;
  }

  private static Request.Explain explain(List<Node.Argument> arguments) {
    if (arguments.isEmpty()) {
      return Request.Explain.SIMPLE;
    }
    String type =
        arguments.getFirst().value() instanceof Literal.EnumValue enumValue ? enumValue.name() : "";
    return switch (type) {
      case "simple" -> Request.Explain.SIMPLE;
      case "execute" -> Request.Explain.EXECUTE;
      case "debug" -> Request.Explain.DEBUG;
      case "analyze" -> Request.Explain.ANALYZE;
      default -> throw RequestErrors.of("invalid / unknown explain type");
    };
  }
}
