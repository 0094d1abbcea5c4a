package io.defradb.fleet.yaml;

import io.defradb.error.DefraException;
import io.defradb.text.Quotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Parses a filter such as {@code site = north and level >= 3} into the form of a GraphQL filter.
 */
final class FilterExpression {
  private static final Pattern TOKEN =
      Pattern.compile("\"[^\"]*+\"|'[^']*+'|[<>!=]=|[<>=()\\[\\],]|[^\\s<>!=()\\[\\],\"']++|\\S");
  private static final Map<String, String> OPERATORS =
      Map.of(
          "=", "_eq", "==", "_eq", "!=", "_ne", "<", "_lt", "<=", "_le", ">", "_gt", ">=", "_ge");
  private static final int DEPTH_MAX = 16;

  private final YamlValue source;
  private final List<String> tokens;
  private int position;

  private FilterExpression(YamlValue source) {
    this.source = source;
    this.tokens = TOKEN.matcher(source.text()).results().map(it -> it.group()).toList();
  }

  static YamlValue parse(YamlValue source) {
    var parser = new FilterExpression(source);
    YamlValue filter = parser.joined("or", () -> parser.conjunction(0));
    if (parser.position < parser.tokens.size()) {
      throw parser.expected("\"and\" or \"or\"");
    }
    return filter;
  }

  private YamlValue conjunction(int depth) {
    return joined("and", () -> condition(depth));
  }

  private YamlValue joined(String word, Supplier<YamlValue> part) {
    List<YamlValue> parts = separated(word, part);
    return parts.size() == 1 ? parts.getFirst() : entry("_" + word, list(parts));
  }

  private List<YamlValue> separated(String separator, Supplier<YamlValue> part) {
    List<YamlValue> parts = new ArrayList<>();
    do {
      parts.add(part.get());
    } while (accept(separator));
    return parts;
  }

  private YamlValue condition(int depth) {
    if (depth < DEPTH_MAX && accept("(")) {
      YamlValue inner = joined("or", () -> conjunction(depth + 1));
      require(")");
      return inner;
    }
    if (!peek().matches("\\w+")) {
      throw expected("the name of a field");
    }
    String field = tokens.get(position++);
    if (accept("in")) {
      boolean isSquare = accept("[");
      if (!isSquare) {
        require("(");
      }
      YamlValue values = list(separated(",", this::value));
      require(isSquare ? "]" : ")");
      return entry(field, entry("_in", values));
    }
    String operator = OPERATORS.get(peek());
    if (operator == null) {
      throw expected("one of =, !=, <, <=, >, >= and in");
    }
    position++;
    return entry(field, entry(operator, value()));
  }

  private YamlValue value() {
    String token = peek();
    boolean isQuoted = token.length() > 1 && "\"'".indexOf(token.charAt(0)) >= 0;
    if (token.isEmpty() || (!isQuoted && "<>!=()[],\"'".indexOf(token.charAt(0)) >= 0)) {
      throw expected("a value");
    }
    position++;
    return token.equalsIgnoreCase("null")
        ? YamlValue.empty(source.key(), source.line())
        : YamlValue.of(
            source.key(),
            source.line(),
            isQuoted ? token.substring(1, token.length() - 1) : token,
            !isQuoted);
  }

  private String peek() {
    return position < tokens.size() ? tokens.get(position) : "";
  }

  private boolean accept(String token) {
    if (!peek().equalsIgnoreCase(token)) {
      return false;
    }
    position++;
    return true;
  }

  private void require(String token) {
    if (!accept(token)) {
      throw expected(Quotation.of(token));
    }
  }

  private DefraException expected(String what) {
    return source.error(
        "invalid filter: expected "
            + what
            + ", but found "
            + (peek().isEmpty() ? "the end" : Quotation.of(peek())));
  }

  private YamlValue entry(String key, YamlValue value) {
    return new YamlValue(source.key(), source.line(), null, true, null, Map.of(key, value));
  }

  private YamlValue list(List<YamlValue> items) {
    return new YamlValue(source.key(), source.line(), null, true, items, null);
  }
}
