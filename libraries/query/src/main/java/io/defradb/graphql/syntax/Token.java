package io.defradb.graphql.syntax;

/**
 * A token produced by the GraphQL lexer, with its kind, text and position in the source.
 *
 * @param text the name, the digits, or the string without quotes and escapes
 * @param start position in the source, in chars
 */
record Token(Kind kind, String text, int start) {
  /** The kinds of tokens, with their labels in error messages. */
  enum Kind {
    EOF("EOF"),
    BANG("!"),
    DOLLAR("$"),
    PAREN_L("("),
    PAREN_R(")"),
    SPREAD("..."),
    COLON(":"),
    EQUALS("="),
    AT("@"),
    BRACKET_L("["),
    BRACKET_R("]"),
    BRACE_L("{"),
    BRACE_R("}"),
    PIPE("|"),
    AMP("&"),
    NAME("Name"),
    INT("Int"),
    FLOAT("Float"),
    STRING("String"),
    BLOCK_STRING("BlockString");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  boolean isName(String name) {
    return kind == Kind.NAME && text.equals(name);
  }

  boolean isString() {
    return kind == Kind.STRING || kind == Kind.BLOCK_STRING;
  }

  /** Returns the token as in error messages: {@code Name "x"}, <code>}</code>, {@code EOF}. */
  String describe() {
    return text.isEmpty() ? kind.label() : kind.label() + " \"" + text + "\"";
  }
}
