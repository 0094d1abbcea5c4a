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
        if (selection instanceof Aggregate aggregate) {
          return aggregate.function();
        }
        if (selection instanceof Selection.Field field) {
          return field.name();
        }
        return selection instanceof Similarity ? "_similarity" : alias;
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
  public Written leaf(Filter leaf) {
    if (leaf instanceof Filter.OnRelation related) {
      Written inside = related.filter().fold(new WrittenFilter(List.of()));
      return written(related.name(), new Value.Fields(inside.object()));
    }
    if (leaf instanceof Filter.OnField field) {
      return written(field.name(), below(field.path(), field.condition()));
    }
    Filter.OnAlias alias = (Filter.OnAlias) leaf;
    String name = Objects.requireNonNullElse(nameOf(alias.alias(), selections), alias.alias());
    return written("_alias", ExplainJsonBuilder.of(name, of(alias.condition())));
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
    for (int i = path.size() - 1; i >= 0; i--) {
      value = ExplainJsonBuilder.of(path.get(i), value);
    }
    return value;
  }

  private static void add(Condition condition, TreeMap<String, Value> members) {
    if (condition instanceof Condition.Compare compare) {
      members.put(compare.operator(), compare.operand());
    } else if (condition instanceof Condition.Elements elements) {
      members.put(elements.quantifier(), of(elements.element()));
    } else if (condition instanceof Condition.AtPath inside) {
      List<String> path = inside.path();
      merge(members, path.get(0), below(path.subList(1, path.size()), inside.condition()));
    } else if (condition instanceof Condition.All all) {
      all.parts().forEach(it -> add(it, members));
    } else if (condition instanceof Condition.Any any) {
      members.put("_or", ExplainJsonBuilder.list(any.parts(), WrittenFilter::of));
    } else if (condition instanceof Condition.None none) {
      members.put("_not", of(none.part()));
    }
  }
}
