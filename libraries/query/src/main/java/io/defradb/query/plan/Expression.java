package io.defradb.query.plan;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.ValueTest;
import io.defradb.request.TimeBucket;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.util.List;
import java.util.Set;

/**
 * An expression in a query plan that computes a value from a row, such as a field, a related
 * document's field or an aggregate. Immutable.
 */
public sealed interface Expression {
  /** Returns the kind of the values, which decides how they compare and print. */
  FieldKind valueKind();

  /** Returns whether this is a field whose different values never compare as equal. */
  default boolean isExactField() {
    return this instanceof Field
        && Set.of(FieldKind.ID, FieldKind.STRING, FieldKind.INT, FieldKind.BOOLEAN)
            .contains(valueKind());
  }

  /** Returns the field of the row on which alone the value depends, or else this expression. */
  default Expression origin() {
    if (this instanceof RelatedValue related && related.relation().isPrimary()) {
      return new Field(related.relation().keyIndex(), FieldKind.ID);
    }
    return this instanceof PositionIn position ? position.inner().origin() : this;
  }

  /** A field of the row itself; {@code operator.Row} defines the field numbers. */
  record Field(int index, FieldKind valueKind) implements Expression {
    /** {@code _docID} of a document. */
    public static final int DOC_ID = -1;

    /** {@code _deleted} of a document. */
    public static final int DELETED = -2;

    /** Returns a field of a collection's documents, or their DocID. */
    public static Field of(CollectionVersion collection, int index) {
      return new Field(
          index,
          index == DOC_ID ? FieldKind.ID : collection.valueKind(collection.fields().get(index)));
    }
  }

  /** The DocID of the related document, for a relation whose key is stored on the other side. */
  record RelatedId(Relation relation) implements Expression {
    @Override
    public FieldKind valueKind() {
      return FieldKind.ID;
    }
  }

  /** {@code inner} of the single related document; null without one. */
  record RelatedValue(Relation relation, Expression inner) implements Expression {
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
    public FieldKind valueKind() {
      return part == Part.VALUE ? FieldKind.JSON : FieldKind.INT;
    }
  }

  /** A text that sorts like the document's entry among the stored entries of an index. */
  record IndexPosition(CollectionVersion collection, IndexDescription index) implements Expression {
    @Override
    public FieldKind valueKind() {
      return FieldKind.STRING;
    }
  }

  /** The start of the bucket that contains a time, in seconds since 1970; null without a time. */
  record BucketStart(Field time, TimeBucket bucket) implements Expression {
    @Override
    public FieldKind valueKind() {
      return FieldKind.INT;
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
    public FieldKind valueKind() {
      return targets.isEmpty() ? FieldKind.FLOAT64 : targets.getFirst().valueKind();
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
    public FieldKind valueKind() {
      return FieldKind.FLOAT64;
    }
  }
}
