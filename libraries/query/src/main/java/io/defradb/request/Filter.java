package io.defradb.request;

import io.defradb.document.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed {@code filter} argument of a GraphQL request: a tree of conditions on a document, a
 * commit or an array element. The members of an object in the request become an {@link And}, in the
 * order written.
 */
public sealed interface Filter {

  /**
   * Returns the conditions on fields, relations and aliases that {@code And}, {@code Or} and {@code
   * Not} combine, in the order written. Filters inside a relation are not among them.
   */
  default Stream<Leaf> leaves() {
    return switch (this) {
      case And(var parts) -> parts.stream().flatMap(Filter::leaves);
      case Or(var parts) -> parts.stream().flatMap(Filter::leaves);
      case Not(Filter part) -> part.leaves();
      case Leaf leaf -> Stream.of(leaf);
    };
  }

  /**
   * Returns the filters that must all hold: the parts of an {@code And} and of those directly
   * inside it, or else this filter.
   */
  default Stream<Filter> conjuncts() {
    return this instanceof And and
        ? and.parts().stream().flatMap(Filter::conjuncts)
        : Stream.of(this);
  }

  /**
   * Converts the filter from its leaves up.
   *
   * @param <T> what each condition becomes
   */
  default <T> T fold(Fold<T> fold) {
    return switch (this) {
      case And(var parts) -> fold.and(foldEach(parts, fold));
      case Or(var parts) -> fold.or(foldEach(parts, fold));
      case Not(Filter part) -> fold.not(part.fold(fold));
      case Leaf leaf -> fold.leaf(leaf);
    };
  }

  private static <T> List<T> foldEach(List<Filter> parts, Fold<T> fold) {
    var converted = new ArrayList<T>(parts.size());
    for (Filter part : parts) {
      converted.add(part.fold(fold));
    }
    return converted;
  }

  /** Converts the filter to a predicate, given the predicates of its leaves. */
  default <T> Predicate<T> toPredicate(Function<Leaf, Predicate<T>> leaves) {
    return fold(
        new Fold<Predicate<T>>() {
          @Override
          public Predicate<T> and(List<Predicate<T>> parts) {
            return parts.stream().reduce(value -> true, Predicate::and);
          }

          @Override
          public Predicate<T> or(List<Predicate<T>> parts) {
            return parts.stream().reduce(value -> false, Predicate::or);
          }

          @Override
          public Predicate<T> not(Predicate<T> part) {
            return part.negate();
          }

          @Override
          public Predicate<T> leaf(Leaf leaf) {
            return leaves.apply(leaf);
          }
        });
  }

  /**
   * Returns the filter without the leaves that match; null if nothing remains. Combinations that
   * become empty, or were empty, are removed as well.
   */
  default @Nullable Filter without(Predicate<Leaf> removed) {
    return switch (this) {
      case And(var parts) -> without(parts, removed, And::new);
      case Or(var parts) -> without(parts, removed, Or::new);
      case Not(Filter part) -> without(List.of(part), removed, rest -> new Not(rest.getFirst()));
      case Leaf leaf -> removed.test(leaf) ? null : leaf;
    };
  }

  private static @Nullable Filter without(
      List<Filter> parts, Predicate<Leaf> removed, Function<List<Filter>, Filter> combination) {
    List<Filter> rest =
        parts.stream().map(part -> part.without(removed)).filter(Objects::nonNull).toList();
    return rest.isEmpty() ? null : combination.apply(rest);
  }

  /** A condition on a field, a relation or an alias. */
  sealed interface Leaf extends Filter {}

  /** A conversion of filters; see {@link Filter#fold}. */
  interface Fold<T> {
    T and(List<T> parts);

    T or(List<T> parts);

    T not(T part);

    T leaf(Leaf leaf);
  }

  /** Holds if all parts hold; an empty one always holds. */
  record And(List<Filter> parts) implements Filter {
    public And {
      parts = List.copyOf(parts);
    }
  }

  /** Holds if at least one part holds; an empty one never holds. */
  record Or(List<Filter> parts) implements Filter {
    public Or {
      parts = List.copyOf(parts);
    }
  }

  /** The negation of a condition; {@code _not: {}} never holds. */
  record Not(Filter part) implements Filter {}

  /**
   * A condition on the value of a field.
   *
   * @param path path of the tested value inside a JSON field; otherwise empty
   */
  record OnField(String name, List<String> path, Condition condition) implements Leaf {
    public OnField {
      path = List.copyOf(path);
    }
  }

  /**
   * Holds if some related document matches. A null filter ({@code author: null}) is represented as
   * {@code Not(OnRelation(all))}.
   *
   * @param alias response name of the selection whose documents are tested; null if the relation is
   *     named by its field
   */
  record OnRelation(String name, Filter filter, @Nullable String alias) implements Leaf {
    public OnRelation(String name, Filter filter) {
      this(name, filter, null);
    }
  }

  /** A condition on a field or a computed value, identified by its response name. */
  record OnAlias(String alias, Condition condition) implements Leaf {}

  /** A condition on one value. */
  sealed interface Condition {
    /** The condition for a plain null, which matches unset values. */
    Condition UNSET = new All(List.of(new Compare("_eq", Value.NULL)));

    /**
     * A comparison.
     *
     * @param operator name of the operator, such as {@code _eq}
     * @param operand value coerced to the kind of the field; a list for {@code _in}
     */
    record Compare(String operator, Value operand) implements Condition {}

    /** A condition on array elements with {@code _any}, {@code _all} or {@code _none}. */
    record Elements(String quantifier, Condition element) implements Condition {}

    /** A condition on the value at {@code path} inside an element of a JSON list. */
    record AtPath(List<String> path, Condition condition) implements Condition {
      public AtPath {
        path = List.copyOf(path);
      }
    }

    /** Several operators on one value, which must all hold. */
    record All(List<Condition> parts) implements Condition {
      public All {
        parts = List.copyOf(parts);
      }
    }

    record Any(List<Condition> parts) implements Condition {
      public Any {
        parts = List.copyOf(parts);
      }
    }

    record None(Condition part) implements Condition {}
  }
}
