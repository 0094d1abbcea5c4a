package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.ValueTest;
import java.util.List;

/**
 * An expression in a query plan that computes a value from a row, such as a field, a related
 * document's field or an aggregate. Immutable.
 */
public sealed interface Expression {
  /** The kinds of expressions, for exhaustive switches. */
  enum Kind {
    FIELD,
    RELATED_ID,
    THROUGH,
    OF_FIRST,
    POSITION_IN,
    FIRST_ELEMENT,
    JSON_LEAF,
    AGGREGATE,
    SIMILARITY
  }

  Kind kind();

  /** Returns the kind of the values, which decides how they compare and print. */
  FieldKind valueKind();

  /** A field of the row itself; {@code operator.Row} defines the field numbers. */
  record Field(int index, FieldKind valueKind) implements Expression {
    /** {@code _docID} of a document. */
    public static final int DOC_ID = -1;

    /** {@code _deleted} of a document. */
    public static final int DELETED = -2;

    @Override
    public Kind kind() {
      return Kind.FIELD;
    }
  }

  /** The DocID of the related document, for a relation whose key is stored on the other side. */
  record RelatedId(Relation relation) implements Expression {
    @Override
    public Kind kind() {
      return Kind.RELATED_ID;
    }

    @Override
    public FieldKind valueKind() {
      return FieldKind.ID;
    }
  }

  /** {@code inner} of the single related document; null without one. */
  record RelatedValue(Relation relation, Expression inner) implements Expression {
    @Override
    public Kind kind() {
      return Kind.THROUGH;
    }

    @Override
    public FieldKind valueKind() {
      return inner.valueKind();
    }
  }

  /**
   * {@code inner} of the first related document, by {@code order}, that passes {@code condition};
   * null without one.
   */
  record FirstRelatedValue(
      Relation relation, RowCondition condition, List<PlanNode.SortKey> order, Expression inner)
      implements Expression {
    public FirstRelatedValue {
      order = List.copyOf(order);
    }

    @Override
    public Kind kind() {
      return Kind.OF_FIRST;
    }

    @Override
    public FieldKind valueKind() {
      return inner.valueKind();
    }
  }

  /**
   * The position of {@code inner}, or of its first listed element, in {@code values}; their number
   * if it is missing.
   */
  record PositionIn(Expression inner, List<Value> values) implements Expression {
    public PositionIn {
      values = List.copyOf(values);
    }

    @Override
    public Kind kind() {
      return Kind.POSITION_IN;
    }

    @Override
    public FieldKind valueKind() {
      return FieldKind.INT;
    }
  }

  /**
   * The sort key of an index on an array: the least element of {@code list} that passes {@code
   * test}, or the greatest in a descending index; null without one.
   */
  record FirstElement(Expression list, ValueTest test, boolean isGreatest) implements Expression {
    @Override
    public Kind kind() {
      return Kind.FIRST_ELEMENT;
    }

    @Override
    public FieldKind valueKind() {
      FieldKind element = list.valueKind().element();
      return element == null ? list.valueKind() : element;
    }
  }

  /**
   * The sort key of an index on JSON. It is the leaf at {@code path} of {@code inner}, or the rank
   * of the leaf's type: numbers before strings before booleans.
   *
   * @param part the leaf itself, or the rank of its type with unset leaves first or last
   */
  record JsonLeaf(Expression inner, List<String> path, Part part) implements Expression {
    /** The part of the leaf to sort by. */
    public enum Part {
      VALUE,
      KIND_UNSET_FIRST,
      KIND_UNSET_LAST
    }

    public JsonLeaf {
      path = List.copyOf(path);
    }

    @Override
    public Kind kind() {
      return Kind.JSON_LEAF;
    }

    @Override
    public FieldKind valueKind() {
      return part == Part.VALUE ? FieldKind.JSON : FieldKind.INT;
    }
  }

  /**
   * An aggregate, computed once per row and stored in its {@code slot}.
   *
   * @param function name of an {@code aggregate.AggregateFunction}
   */
  record Aggregated(int slot, String function, List<AggregateTarget> targets)
      implements Expression {
    public Aggregated {
      targets = List.copyOf(targets);
    }

    @Override
    public Kind kind() {
      return Kind.AGGREGATE;
    }

    @Override
    public FieldKind valueKind() {
      return targets.isEmpty() ? FieldKind.FLOAT64 : targets.get(0).valueKind();
    }
  }

  /**
   * The dot product of a number array and {@code vector}; 0 if the array is unset. It is computed
   * once per row and stored in its {@code slot}.
   */
  record DotProduct(int slot, int fieldIndex, List<Double> vector) implements Expression {
    public DotProduct {
      vector = List.copyOf(vector);
    }

    @Override
    public Kind kind() {
      return Kind.SIMILARITY;
    }

    @Override
    public FieldKind valueKind() {
      return FieldKind.FLOAT64;
    }
  }
}
