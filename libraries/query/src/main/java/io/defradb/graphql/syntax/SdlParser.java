package io.defradb.graphql.syntax;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the text of a GraphQL schema (SDL) into a syntax tree of type definitions. It rejects
 * lists, objects and types that are nested more than {@value #DEPTH_MAX} deep, and types with more
 * than {@value #FIELDS_MAX} fields, because validation compares fields with each other.
 */
public final class SdlParser extends SyntaxParser {
  private static final int DEPTH_MAX = 64;
  private static final int FIELDS_MAX = 5_000;

  private final List<SdlDocument.Type> types = new ArrayList<>();
  private final List<SdlDocument.Type> extensions = new ArrayList<>();
  private final List<SdlDocument.Declaration> declarations = new ArrayList<>();

  private final String source;

  /** The position in the text up to which {@link #line} has been counted. */
  private int counted;

  private int line = 1;

  private SdlParser(String source) {
    super(
        source, SourceKind.SDL, new SyntaxLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, DEPTH_MAX));
    this.source = source;
  }

  /**
   * Parses an SDL text.
   *
   * @throws DefraException INVALID_SCHEMA with position and excerpt
   */
  public static SdlDocument parse(String source) {
    return new SdlParser(source).document();
  }

  @Override
  DefraException tooDeep(int max) {
    return fault("Nested too deep, at most " + max);
  }

  /** Returns an empty name if the type is missing, which the Go node accepts. */
  @Override
  String typeName() {
    return is(Token.Kind.NAME) ? name() : "";
  }

  private SdlDocument document() {
    while (!is(Token.Kind.EOF)) {
      definition();
    }
    return new SdlDocument(types, extensions, declarations);
  }

  private void definition() {
    skipDescription();
    if (is(Token.Kind.BRACE_L)) {
      throw operation();
    }
    String keyword = is(Token.Kind.NAME) ? token().text() : "";
    switch (keyword) {
      case "type", "interface" -> {
        advance();
        types.add(type(keyword.equals("interface"), false));
      }
      case "extend" -> {
        advance();
        if (!skipKeyword("type")) {
          throw fault("Only a type can be extended, found " + token().describe());
        }
        extensions.add(type(false, true));
      }
      case "enum", "input", "scalar", "union", "directive" -> declaration(keyword);
      case "schema" ->
          throw fault("The node generates Query, Mutation and Subscription: leave out schema");
      case "query", "mutation", "subscription", "fragment" -> throw operation();
      default -> throw unexpected();
    }
  }

  private void declaration(String keyword) {
    advance();
    if (keyword.equals("directive")) {
      expect(Token.Kind.AT);
    }
    declarations.add(new SdlDocument.Declaration(keyword, name()));
    if (keyword.equals("directive")) {
      directive();
      return;
    }
    directives(true);
    switch (keyword) {
      case "enum" -> many(Token.Kind.BRACE_L, this::enumValue, Token.Kind.BRACE_R);
      case "input" -> any(Token.Kind.BRACE_L, this::inputValue, Token.Kind.BRACE_R);
      case "union" -> union();
      default -> {}
    }
  }

  private SdlDocument.Type type(boolean isInterface, boolean isExtension) {
    String name = name();
    if (!isInterface && skipKeyword("implements")) {
      do {
        skip(Token.Kind.AMP);
        name();
      } while (is(Token.Kind.AMP) || is(Token.Kind.NAME));
    }
    List<Node.Directive> directives = directives(true);
    if (isExtension && !directives.isEmpty() && !is(Token.Kind.BRACE_L)) {
      return new SdlDocument.Type(name, false, directives, List.of());
    }
    int start = token().start();
    List<SdlDocument.Field> fields = any(Token.Kind.BRACE_L, this::field, Token.Kind.BRACE_R);
    if (fields.size() > FIELDS_MAX) {
      throw fault(start, "Too many fields, at most " + FIELDS_MAX);
    }
    return new SdlDocument.Type(name, isInterface, directives, fields);
  }

  private SdlDocument.Field field() {
    skipDescription();
    for (; counted < token().start(); counted++) {
      line += source.startsWith("\n", counted) ? 1 : 0;
    }
    String name = name();
    argumentDefinitions();
    expect(Token.Kind.COLON);
    return new SdlDocument.Field(name, type(), directives(true), line);
  }

  private void argumentDefinitions() {
    if (is(Token.Kind.PAREN_L)) {
      any(Token.Kind.PAREN_L, this::inputValue, Token.Kind.PAREN_R);
    }
  }

  /** Parses the definition of an argument and returns its name; the rest is not needed. */
  private String inputValue() {
    skipDescription();
    String name = name();
    expect(Token.Kind.COLON);
    type();
    if (skip(Token.Kind.EQUALS)) {
      literal(true);
    }
    directives(true);
    return name;
  }

  private String enumValue() {
    skipDescription();
    String name = name();
    directives(true);
    return name;
  }

  private void union() {
    expect(Token.Kind.EQUALS);
    skip(Token.Kind.PIPE);
    names();
  }

  private void directive() {
    argumentDefinitions();
    skipKeyword("repeatable");
    expectKeyword("on");
    names();
  }

  private void names() {
    do {
      name();
    } while (skip(Token.Kind.PIPE));
  }

  /**
   * Creates the error for an operation in SDL. Like the Go node, it reports the first field as
   * unknown in queries.
   */
  private DefraException operation() {
    while (!is(Token.Kind.BRACE_L)) {
      if (is(Token.Kind.EOF)) {
        return expected("{");
      }
      advance();
    }
    int start = token().start();
    advance();
    if (is(Token.Kind.BRACE_R)) {
      throw fault(start, "Unexpected empty IN {}");
    }
    String field = name();
    // Every query has this field; it is suggested for names of one letter.
    String hint = field.length() == 1 ? " Did you mean \"_\"?" : "";
    return new DefraException(
        ErrorCode.INVALID_SCHEMA, "Cannot query field \"" + field + "\" on type \"Query\"." + hint);
  }

  private void skipDescription() {
    if (token().isString()) {
      advance();
    }
  }
}
