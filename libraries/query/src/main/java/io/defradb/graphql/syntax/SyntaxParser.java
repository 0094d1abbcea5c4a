package io.defradb.graphql.syntax;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Base class of the recursive-descent parsers for GraphQL requests and schemas, with the grammar
 * that both share: names, lists, literals, types and directives. Use one object per text.
 */
abstract class SyntaxParser {
  private final Lexer lexer;
  private final SyntaxLimits limits;
  private Token token;
  private int tokens;
  private int depth;

  SyntaxParser(String source, SourceKind sourceKind, SyntaxLimits limits) {
    this.lexer = new Lexer(source, sourceKind);
    this.limits = limits;
    if (source.length() > limits.charsMax()) {
      throw tooLarge("characters", limits.charsMax());
    }
    this.token = lexer.next();
  }

  /** Creates the error for a text that is nested more than {@code max} deep. */
  DefraException tooDeep(int max) {
    return tooLarge("depth", max);
  }

  private static DefraException tooLarge(String what, int max) {
    return new DefraException(
        ErrorCode.TOO_LARGE, "request is too large", "Limit", what, "Max", max);
  }

  /**
   * Parses a literal.
   *
   * @param isConstant whether variables are rejected
   */
  final Literal literal(boolean isConstant) {
    Token first = token;
    switch (first.kind()) {
      case BRACKET_L -> {
        return new Literal.ListValue(
            nested(
                () -> any(Token.Kind.BRACKET_L, () -> literal(isConstant), Token.Kind.BRACKET_R)));
      }
      case BRACE_L -> {
        return object(isConstant);
      }
      case DOLLAR -> {
        if (isConstant) {
          throw unexpected();
        }
        return new Literal.Variable(variableName());
      }
      case INT, FLOAT, STRING, BLOCK_STRING, NAME -> advance();
      default -> throw unexpected();
    }
    return switch (first.kind()) {
      case INT -> new Literal.Int(first.text());
      case FLOAT -> new Literal.Float(first.text());
      case NAME -> word(first.text());
      default -> new Literal.Text(first.text());
    };
  }

  private static Literal word(String text) {
    return switch (text) {
      case "true" -> Literal.TRUE;
      case "false" -> Literal.FALSE;
      case "null" -> Literal.NULL;
      default -> new Literal.EnumValue(text);
    };
  }

  final Literal.ObjectValue object(boolean isConstant) {
    return new Literal.ObjectValue(
        nested(() -> any(Token.Kind.BRACE_L, () -> member(isConstant), Token.Kind.BRACE_R)));
  }

  private Literal.Member member(boolean isConstant) {
    String name = name();
    expect(Token.Kind.COLON);
    return new Literal.Member(name, literal(isConstant));
  }

  final String variableName() {
    expect(Token.Kind.DOLLAR);
    return name();
  }

  final TypeRef type() {
    TypeRef type;
    if (is(Token.Kind.BRACKET_L)) {
      type =
          nested(() -> {
            advance();
            var list = new TypeRef.ListOf(type());
            expect(Token.Kind.BRACKET_R);
            return list;
          });
    } else {
      type = new TypeRef.Named(typeName());
    }
    return skip(Token.Kind.BANG) ? new TypeRef.NonNull(type) : type;
  }

  String typeName() {
    return name();
  }

  final List<Node.Directive> directives(boolean isConstant) {
    if (!is(Token.Kind.AT)) {
      return List.of();
    }
    var directives = new ArrayList<Node.Directive>();
    while (skip(Token.Kind.AT)) {
      directives.add(new Node.Directive(name(), arguments(isConstant)));
    }
    return directives;
  }

  final List<Node.Argument> arguments(boolean isConstant) {
    return is(Token.Kind.PAREN_L)
        ? many(Token.Kind.PAREN_L, () -> argument(isConstant), Token.Kind.PAREN_R)
        : List.of();
  }

  private Node.Argument argument(boolean isConstant) {
    String name = name();
    expect(Token.Kind.COLON);
    return new Node.Argument(name, literal(isConstant));
  }

  /** Parses an item that counts for the limit of the depth. */
  final <T> T nested(Supplier<T> item) {
    if (++depth > limits.depthMax()) {
      throw tooDeep(limits.depthMax());
    }
    T parsed = item.get();
    depth--;
    return parsed;
  }

  /** Parses any number of items between two tokens. */
  final <T> List<T> any(Token.Kind open, Supplier<T> item, Token.Kind close) {
    expect(open);
    var items = new ArrayList<T>();
    while (!skip(close)) {
      items.add(item.get());
    }
    return items;
  }

  /** Parses one or more items between two tokens. */
  final <T> List<T> many(Token.Kind open, Supplier<T> item, Token.Kind close) {
    int start = token.start();
    List<T> items = any(open, item, close);
    if (items.isEmpty()) {
      throw fault(start, "Unexpected empty IN " + open.label() + close.label());
    }
    return items;
  }

  final String name() {
    String name = token.text();
    expect(Token.Kind.NAME);
    return name;
  }

  final void expect(Token.Kind kind) {
    if (!skip(kind)) {
      throw expected(kind.label());
    }
  }

  final void expectKeyword(String word) {
    if (!skipKeyword(word)) {
      throw expected("\"" + word + "\"");
    }
  }

  final boolean skip(Token.Kind kind) {
    boolean isNext = is(kind);
    if (isNext) {
      advance();
    }
    return isNext;
  }

  final boolean skipKeyword(String word) {
    boolean isNext = token.isName(word);
    if (isNext) {
      advance();
    }
    return isNext;
  }

  final boolean is(Token.Kind kind) {
    return token.kind() == kind;
  }

  /** Returns the next token without consuming it. */
  final Token token() {
    return token;
  }

  final void advance() {
    if (++tokens > limits.tokensMax()) {
      throw tooLarge("tokens", limits.tokensMax());
    }
    token = lexer.next();
  }

  final SyntaxException expected(String what) {
    return fault("Expected " + what + ", found " + token.describe());
  }

  final SyntaxException unexpected() {
    return fault("Unexpected " + token.describe());
  }

  /** Creates a syntax error at the next token. */
  final SyntaxException fault(String words) {
    return fault(token.start(), words);
  }

  final SyntaxException fault(int position, String words) {
    return lexer.fault(position, words);
  }
}
