package io.defradb.graphql.syntax;

import java.util.ArrayList;
import java.util.List;

/**
 * Parses the text of a GraphQL request into a syntax tree of operations and fragments. It follows
 * the GraphQL spec (October 2021), Document, but rejects type definitions.
 */
public final class OperationParser extends SyntaxParser {
  private OperationParser(String source, SourceKind sourceKind, SyntaxLimits limits) {
    super(source, sourceKind, limits);
  }

  /**
   * Parses a request. Throws {@link SyntaxException} with the Go node's message for a syntax error,
   * and TOO_LARGE if the request exceeds {@code limits}.
   */
  public static Document parse(String source, SyntaxLimits limits) {
    return new OperationParser(source, SourceKind.REQUEST, limits).document();
  }

  /** Parses a single object literal without variables; rejects any text after it. */
  public static Literal.ObjectValue parseObject(String source, SyntaxLimits limits) {
    var parser = new OperationParser(source, SourceKind.LITERAL, limits);
    Literal.ObjectValue object = parser.object(true);
    if (!parser.is(Token.Kind.EOF)) {
      throw parser.unexpected();
    }
    return object;
  }

  private Document document() {
    var definitions = new ArrayList<Document.Definition>();
    while (!is(Token.Kind.EOF)) {
      if (token().isString()) {
        throw described();
      }
      definitions.add(skipKeyword("fragment") ? fragment() : operation());
    }
    return new Document(definitions);
  }

  /** Creates the error for a description before a definition, which requests cannot have. */
  private SyntaxException described() {
    SyntaxException ofFragment = expected("\"fragment\"");
    SyntaxException ofOperation = expected("Name");
    advance();
    if (token().isName("fragment")) {
      return ofFragment;
    }
    boolean isOperation =
        token().isName("query") || token().isName("mutation") || token().isName("subscription");
    return isOperation ? ofOperation : unexpected();
  }

  private Document.Operation operation() {
    if (is(Token.Kind.BRACE_L)) {
      return new Document.Operation(
          Document.Operation.Kind.QUERY, null, List.of(), List.of(), selections());
    }
    Document.Operation.Kind kind =
        switch (is(Token.Kind.NAME) ? token().text() : "") {
          case "query" -> Document.Operation.Kind.QUERY;
          case "mutation" -> Document.Operation.Kind.MUTATION;
          case "subscription" -> Document.Operation.Kind.SUBSCRIPTION;
          default -> throw unexpected();
        };
    advance();
    String name = is(Token.Kind.NAME) ? name() : null;
    List<Document.Variable> variables =
        is(Token.Kind.PAREN_L)
            ? many(Token.Kind.PAREN_L, this::variableDefinition, Token.Kind.PAREN_R)
            : List.of();
    return new Document.Operation(kind, name, variables, directives(false), selections());
  }

  private Document.Variable variableDefinition() {
    String name = variableName();
    expect(Token.Kind.COLON);
    TypeRef type = type();
    Literal defaultValue = skip(Token.Kind.EQUALS) ? literal(true) : null;
    return new Document.Variable(name, type, defaultValue);
  }

  private Document.Fragment fragment() {
    if (token().isName("on")) {
      throw unexpected();
    }
    String name = name();
    expectKeyword("on");
    return new Document.Fragment(name, name(), directives(false), selections());
  }

  private List<Node> selections() {
    return nested(() -> many(Token.Kind.BRACE_L, this::selection, Token.Kind.BRACE_R));
  }

  private Node selection() {
    return skip(Token.Kind.SPREAD) ? afterSpread() : field();
  }

  private Node afterSpread() {
    if (is(Token.Kind.NAME) && !token().isName("on")) {
      return new Node.Spread(name(), directives(false));
    }
    String onType = skipKeyword("on") ? name() : null;
    return new Node.Inline(onType, directives(false), selections());
  }

  private Node.Field field() {
    String name = name();
    String alias = null;
    if (skip(Token.Kind.COLON)) {
      alias = name;
      name = name();
    }
    List<Node.Argument> arguments = arguments(false);
    List<Node.Directive> directives = directives(false);
    List<Node> children = is(Token.Kind.BRACE_L) ? selections() : null;
    return new Node.Field(alias, name, arguments, directives, children);
  }
}
