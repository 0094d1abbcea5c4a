package io.defradb.v019.explain;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.FieldTests;
import io.defradb.query.filter.ValueTest;
import io.defradb.request.Filter;
import io.defradb.request.Filter.Condition;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.v019.query.OperandTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The filter condition on one indexed field, which selects the entries that the Go implementation's
 * index scan would read, used only for GraphQL {@code @explain} output.
 *
 * @param operator name of the operator; empty without a condition
 * @param path path of the tested value inside JSON
 * @param kind kind of the values in index entries
 * @param isManyEntries whether a document can have several entries
 */
record IndexCondition(
    String operator, List<String> path, Value operand, FieldKind kind, boolean isManyEntries) {
  /** The path segment that stands for a list element at any position. */
  private static final String ELEMENT = "\u0000";

  boolean isEqual() {
    return operator.equals("_eq");
  }

  boolean isRange() {
    return List.of("_gt", "_ge", "_lt", "_le").contains(operator);
  }

  /** Returns whether the engine's index finds exactly the documents that meet the condition. */
  boolean isFoundByValue() {
    return isEqual()
        && switch (kind) {
          case ID, STRING, BLOB, BOOLEAN, INT -> true;
          default -> false;
        };
  }

  IndexCondition equalTo(Value value) {
    return new IndexCondition("_eq", path, value, kind, isManyEntries);
  }

  /** Returns a test for entries whose position in the index does not decide the condition. */
  ValueTest test() {
    if (operator.isEmpty()) {
      return ValueTest.EVERYTHING;
    }
    if (operand.isNull()) {
      boolean isWanted = isEqual();
      return value -> value.isNull() == isWanted;
    }
    return FieldTests.of(kind, new Condition.Compare(operator, operand), new OperandTypes());
  }

  /**
   * Returns one condition per field of the index; an empty list if the filter cannot use the index.
   */
  static List<IndexCondition> of(
      CollectionVersion collection, IndexDescription index, @Nullable Filter filter) {
    if (filter == null) {
      return List.of();
    }
    List<IndexCondition> conditions = new ArrayList<>();
    for (IndexDescription.IndexedField field : index.fields()) {
      FieldKind kind = kind(collection, field.name());
      Optional<IndexCondition> found = filter.fold(new First(field.name(), kind));
      if (found.isEmpty() && conditions.isEmpty()) {
        return List.of();
      }
      boolean isMany = isMany(kind);
      conditions.add(
          found.orElseGet(() -> new IndexCondition("", List.of(), Value.NULL, kind, isMany)));
    }
    return conditions;
  }

  static FieldKind kind(CollectionVersion collection, String name) {
    return collection.field(name).map(collection::valueKind).orElse(FieldKind.ID);
  }

  private static boolean isMany(FieldKind kind) {
    return kind == FieldKind.JSON || kind.element() != null;
  }

  /** Finds the first condition on a field. Negated conditions cannot use an index. */
  private record First(String name, FieldKind kind)
      implements Filter.Fold<Optional<IndexCondition>> {
    @Override
    public Optional<IndexCondition> and(List<Optional<IndexCondition>> parts) {
      return parts.stream().flatMap(Optional::stream).findFirst();
    }

    @Override
    public Optional<IndexCondition> or(List<Optional<IndexCondition>> parts) {
      return and(parts);
    }

    @Override
    public Optional<IndexCondition> not(Optional<IndexCondition> part) {
      return Optional.empty();
    }

    @Override
    public Optional<IndexCondition> leaf(Filter.Leaf leaf) {
      return leaf instanceof Filter.OnField field && field.name().equals(name)
          ? of(field.condition(), field.path())
          : Optional.empty();
    }

    private Optional<IndexCondition> of(Condition condition, List<String> path) {
      return switch (condition) {
        // An empty list uses no index.
        case Condition.Compare(_, Value.Items(var items)) when items.isEmpty() -> Optional.empty();
        case Condition.Compare(String operator, Value operand) ->
            Optional.of(new IndexCondition(operator, path, operand, kind, isMany(kind)));
        case Condition.Elements(String quantifier, Condition element)
            when !quantifier.equals("_none") -> {
          Condition first =
              element instanceof Condition.All(var parts) && !parts.isEmpty()
                  ? parts.getFirst()
                  : element;
          yield first instanceof Condition.Compare inner
              ? Optional.of(ofElement(inner, path))
              : Optional.empty();
        }
        case Condition.All(var parts) -> and(parts.stream().map(part -> of(part, path)).toList());
        default -> Optional.empty();
      };
    }

    private IndexCondition ofElement(Condition.Compare element, List<String> path) {
      FieldKind elementKind = kind.element() == null ? kind : kind.element();
      List<String> longer = new ArrayList<>(path);
      if (kind == FieldKind.JSON) {
        longer.add(ELEMENT);
      }
      return new IndexCondition(element.operator(), longer, element.operand(), elementKind, true);
    }
  }
}
