package io.defradb.fleet.yaml;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.validation.Suggestions;
import io.defradb.text.Quotation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A value of the file with its line, for error messages. Scalars stay as they were written, so that
 * {@code 007} and {@code no} are valid labels.
 *
 * @param key the key under which the value stands
 * @param isPlain whether a scalar was written without quotes
 */
record YamlValue(
    String key,
    int line,
    @Nullable String scalar,
    boolean isPlain,
    @Nullable List<YamlValue> items,
    @Nullable Map<String, YamlValue> entries) {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");

  static YamlValue empty(String key, int line) {
    return new YamlValue(key, line, null, true, null, null);
  }

  static YamlValue of(String key, int line, String scalar, boolean isPlain) {
    return new YamlValue(key, line, scalar, isPlain, null, null);
  }

  static DefraException error(int line, String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, "line " + line + ": " + message);
  }

  DefraException error(String message) {
    return error(line, message);
  }

  /** Runs a step and adds this line to its error. */
  <T> T check(Supplier<T> step) {
    try {
      return step.get();
    } catch (DefraException invalid) {
      throw error("invalid " + key + ": " + invalid.getMessage());
    }
  }

  boolean isEmpty() {
    return scalar == null && items == null && entries == null;
  }

  String text() {
    if (scalar == null) {
      throw error(key + (isEmpty() ? " needs a value" : " must be a single value"));
    }
    return scalar;
  }

  String name() {
    return name(text());
  }

  String name(String name) {
    if (!NAME.matcher(name).matches()) {
      throw error(
          Quotation.of(name)
              + " is not a valid name: use up to 63 letters, digits, dots, hyphens and"
              + " underscores");
    }
    return name;
  }

  /** Returns the items of a list; any other value counts as a list of one. */
  List<YamlValue> list() {
    if (items != null) {
      return items;
    }
    return isEmpty() ? List.of() : List.of(this);
  }

  Map<String, YamlValue> map() {
    if (entries == null && !isEmpty()) {
      throw error(key + " must have the form key: value");
    }
    return entries == null ? Map.of() : entries;
  }

  boolean has(String name) {
    return map().containsKey(name);
  }

  YamlValue get(String name) {
    return map().getOrDefault(name, empty(name, line));
  }

  /** Returns the value of a key that has a singular and a plural spelling. */
  YamlValue either(String singular, String plural) {
    if (has(singular) && has(plural)) {
      throw get(plural).error("use either " + singular + " or " + plural);
    }
    return get(has(plural) ? plural : singular);
  }

  void allowKeys(String... keys) {
    map().forEach((name, value) -> value.requireKnown("key", name, List.of(keys)));
  }

  String oneOf(String what, Collection<String> known) {
    return requireKnown(what, text(), known);
  }

  String requireKnown(String what, String name, Collection<String> known) {
    if (known.contains(name)) {
      return name;
    }
    String hint = Suggestions.didYouMean(name, known);
    if (hint.isEmpty()) {
      hint =
          known.isEmpty()
              ? " The file defines none."
              : " Use one of: " + String.join(", ", known) + ".";
    }
    throw error("unknown " + what + " " + Quotation.of(name) + "." + hint);
  }

  /** Returns the value as JSON in which all scalars are strings. */
  JsonNode json() {
    JsonNodeFactory json = JsonNodeFactory.instance;
    if (entries != null) {
      ObjectNode object = json.objectNode();
      entries.forEach((name, value) -> object.set(name, value.json()));
      return object;
    }
    if (items != null) {
      return json.arrayNode().addAll(items.stream().map(YamlValue::json).toList());
    }
    return scalar == null ? json.nullNode() : json.textNode(scalar);
  }
}
