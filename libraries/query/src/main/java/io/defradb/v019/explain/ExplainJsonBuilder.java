package io.defradb.v019.explain;

import io.defradb.document.Value;
import io.defradb.request.Page;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A builder for the JSON objects and lists in the response to a GraphQL {@code @explain} request.
 */
final class ExplainJsonBuilder {
  static final Value EMPTY = new ExplainJsonBuilder().done();

  private final TreeMap<String, Value> members = new TreeMap<>();

  /** Returns an object with one member. */
  static Value of(String name, Value value) {
    return new ExplainJsonBuilder().with(name, value).done();
  }

  /** Returns a list with a value for each item. */
  static <T> Value list(List<T> items, Function<T, Value> value) {
    return new Value.Items(items.stream().map(value).toList());
  }

  /** Returns a list of strings, or {@code Value.NULL} if {@code texts} is null. */
  static Value texts(@Nullable List<String> texts) {
    return texts == null ? Value.NULL : list(texts, Value.Text::new);
  }

  /** Returns the limit and the offset of a page; 0 if not given. */
  static ExplainJsonBuilder of(Page page) {
    return new ExplainJsonBuilder()
        .with("limit", Objects.requireNonNullElse(page.limit(), 0L))
        .with("offset", Objects.requireNonNullElse(page.offset(), 0L));
  }

  ExplainJsonBuilder with(String name, Value value) {
    members.put(name, value);
    return this;
  }

  ExplainJsonBuilder with(String name, long number) {
    return with(name, new Value.Int(number));
  }

  ExplainJsonBuilder with(String name, String text) {
    return with(name, new Value.Text(text));
  }

  /** Adds all members of another object. */
  ExplainJsonBuilder withAll(Value object) {
    members.putAll(((Value.Fields) object).values());
    return this;
  }

  Value done() {
    return new Value.Fields(new TreeMap<>(members));
  }
}
