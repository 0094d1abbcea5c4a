package io.defradb.v019.explain;

import io.defradb.document.Value;
import io.defradb.request.Aggregate;
import io.defradb.request.Filter;
import io.defradb.request.Filter.Condition;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Converts a parsed query filter back into the nested objects that the client wrote, for display in
 * {@code @explain} output.
 */
final class WrittenFilter implements Filter.Fold<WrittenFilter.Written> {
  private final List<Selection> selections;

  private WrittenFilter(List<Selection> selections) {
    this.selections = selections;
  }

  /**
   * A converted filter.
   *
   * @param part the fields that the filter adds to an enclosing object; a conjunction is written as
   *     {@code _and}
   * @param object the fields of the filter when it stands alone; the operands of a conjunction are
   *     merged
   */
  record Written(TreeMap<String, Value> part, TreeMap<String, Value> object) {}

  /** Returns the filter as an object; {@code Value.NULL} if it is null or empty. */
  static Value of(@Nullable Filter filter) {
    return of(filter, List.of());
  }

  /**
   * Returns the filter as an object; {@code Value.NULL} if it is null or empty.
   *
   * @param selections selections whose aliases are replaced by the names that they stand for
   */
  static Value of(@Nullable Filter filter, List<Selection> selections) {
    if (filter == null) {
      return Value.NULL;
    }
    TreeMap<String, Value> members = filter.fold(new WrittenFilter(selections)).object();
    return members.isEmpty() ? Value.NULL : new Value.Fields(members);
  }

  /** Returns the field or function that a response name stands for; null if there is none. */
  static @Nullable String nameOf(String alias, List<Selection> selections) {
    for (Selection selection : selections) {
      if (selection.responseName().equals(alias)) {
        return switch (selection) {
          case Aggregate aggregate -> aggregate.function();
          case Selection.Field field -> field.name();
          case Similarity _ -> "_similarity";
          default -> alias;
        };
      }
    }
    return null;
  }

  @Override
  public Written and(List<Written> parts) {
    var joined = new TreeMap<String, Value>();
    parts.forEach(part -> part.part().forEach((name, value) -> merge(joined, name, value)));
    return new Written(members("_and", objects(parts)), joined);
  }

  @Override
  public Written or(List<Written> parts) {
    return written("_or", objects(parts));
  }

  @Override
  public Written not(Written part) {
    return written("_not", new Value.Fields(part.object()));
  }

  @Override
  public Written leaf(Filter.Leaf leaf) {
    return switch (leaf) {
      case Filter.OnRelation(String name, Filter filter, _) ->
          written(name, new Value.Fields(filter.fold(new WrittenFilter(List.of())).object()));
      case Filter.OnField(String name, var path, var condition) ->
          written(name, below(path, condition));
      case Filter.OnAlias(String alias, var condition) -> {
        String name = Objects.requireNonNullElse(nameOf(alias, selections), alias);
        yield written("_alias", ExplainJsonBuilder.of(name, of(condition)));
      }
    };
  }

  private static Written written(String name, Value value) {
    return new Written(members(name, value), members(name, value));
  }

  private static TreeMap<String, Value> members(String name, Value value) {
    var members = new TreeMap<String, Value>();
    members.put(name, value);
    return members;
  }

  private static Value objects(List<Written> parts) {
    return ExplainJsonBuilder.list(parts, part -> new Value.Fields(part.object()));
  }

  /** Adds a value and merges several conditions on one field into one object. */
  private static void merge(TreeMap<String, Value> members, String name, Value value) {
    if (members.get(name) instanceof Value.Fields known && value instanceof Value.Fields more) {
      var joined = new TreeMap<>(known.values());
      more.values().forEach((its, condition) -> merge(joined, its, condition));
      members.put(name, new Value.Fields(joined));
    } else {
      members.put(name, value);
    }
  }

  static Value of(Condition condition) {
    if (condition.equals(Condition.UNSET)) {
      return Value.NULL;
    }
    var members = new TreeMap<String, Value>();
    add(condition, members);
    return new Value.Fields(members);
  }

  /** Returns the condition inside one object for each key of the path. */
  private static Value below(List<String> path, Condition condition) {
    Value value = of(condition);
    for (String name : path.reversed()) {
      value = ExplainJsonBuilder.of(name, value);
    }
    return value;
  }

  private static void add(Condition condition, TreeMap<String, Value> members) {
    switch (condition) {
      case Condition.Compare(String operator, Value operand) -> members.put(operator, operand);
      case Condition.Elements(String quantifier, var element) ->
          members.put(quantifier, of(element));
      case Condition.AtPath(var path, var inside) ->
          merge(members, path.getFirst(), below(path.subList(1, path.size()), inside));
      case Condition.All(var parts) -> parts.forEach(it -> add(it, members));
      case Condition.Any(var parts) ->
          members.put("_or", ExplainJsonBuilder.list(parts, WrittenFilter::of));
      case Condition.None(var part) -> members.put("_not", of(part));
    }
  }
}
