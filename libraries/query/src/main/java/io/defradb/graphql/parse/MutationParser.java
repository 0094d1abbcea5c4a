package io.defradb.graphql.parse;

import io.defradb.document.DocumentJson;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.graphql.schema.Member;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.graphql.syntax.Node;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Selection;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts a GraphQL create, update, upsert or delete field and its arguments into the mutation
 * that the query engine executes.
 */
final class MutationParser {
  private final TypeSystem types;
  private final SelectionParser selections;

  MutationParser(TypeSystem types, SelectionParser selections) {
    this.types = types;
    this.selections = selections;
  }

  Mutation parse(Node.Field field, Arguments arguments) {
    int underscore = field.name().indexOf('_');
    String collection = field.name().substring(underscore + 1);
    List<Selection> selected = selections.documents(field, collection);
    Filter filter = selections.filters().parse(collection, arguments.get("filter"), selected);
    return switch (field.name().substring(0, Math.max(underscore, 0))) {
      case "create" -> create(field, collection, arguments, selected);
      case "update" ->
          new Mutation.Update(
              field.responseName(),
              collection,
              arguments.texts("docID"),
              filter,
              input(collection, arguments.get("input")),
              selected);
      case "upsert" ->
          new Mutation.Upsert(
              field.responseName(),
              collection,
              filter == null ? new Filter.And(List.of()) : filter,
              required(collection, arguments.get("create")),
              required(collection, arguments.get("update")),
              selected);
      case "delete" ->
          new Mutation.Delete(
              field.responseName(), collection, arguments.texts("docID"), filter, selected);
      default -> throw RequestErrors.of("unknown mutation name");
    };
  }

  private Mutation create(
      Node.Field field, String collection, Arguments arguments, List<Selection> selected) {
    var inputs = new ArrayList<Map<String, Value>>();
    InputValue inputValue = arguments.get("input");
    if (inputValue != null) {
      List<InputValue> items = inputValue.items();
      for (InputValue item : items) {
        try {
          inputs.add(required(collection, item));
        } catch (DefraException rejected) {
          throw DocumentJson.inList(rejected, inputs.size(), items.size());
        }
      }
    }
    arguments.withoutNull("encrypt");
    List<String> encrypted = arguments.texts("encryptFields");
    if (!arguments.isTrue("encrypt")) {
      arguments.withoutNull("encryptFields");
      if (encrypted != null && encrypted.isEmpty()) {
        throw RequestErrors.of(
            "encryptFields is empty: name the fields to encrypt, or leave the argument out");
      }
    }
    return new Mutation.Create(
        field.responseName(),
        collection,
        inputs,
        arguments.isTrue("encrypt"),
        encrypted == null ? new LinkedHashSet<>() : new LinkedHashSet<>(encrypted),
        arguments.isTrue("inputOrder"),
        selected);
  }

  private Map<String, Value> required(String collection, @Nullable InputValue inputValue) {
    Map<String, Value> values = input(collection, inputValue);
    return values == null ? Map.of() : values;
  }

  private @Nullable Map<String, Value> input(String collection, @Nullable InputValue inputValue) {
    if (inputValue == null) {
      return null;
    }
    Map<String, Member> members = types.members(collection);
    var values = new LinkedHashMap<String, Value>();
    inputValue
        .members()
        .forEach((name, it) -> values.put(name, stored(name, members.get(name), it.value())));
    return values;
  }

  /**
   * Returns the value to store. Coercion is not enough for four kinds: JSON arguments can contain
   * large integers, an ID argument is any string, a variable can put null into any list, and the
   * variable for a decimal can be a String or an Int.
   */
  private static Value stored(String name, @Nullable Member member, Value value) {
    if (!(member instanceof Member.Scalar field)) {
      return value;
    }
    FieldKind kind = field.kind();
    // For a damaged DocID, the writer has the error text that clients of the Go node compare.
    boolean isOtherId =
        kind == FieldKind.ID && value instanceof Value.Text id && !id.value().startsWith("bae-");
    return kind == FieldKind.JSON || kind == FieldKind.DECIMAL || kind.isArray() || isOtherId
        ? ValueConverter.EXACT.field(name, kind, ValueConverter.input(value))
        : value;
  }
}
