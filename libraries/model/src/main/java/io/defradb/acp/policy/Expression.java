package io.defradb.acp.policy;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The syntax tree of a permission expression in an access control policy, such as {@code owner +
 * reader}, which says which relations grant the permission.
 */
sealed interface Expression {

  /**
   * Evaluates the expression for an actor.
   *
   * @param holds whether the actor has the relation or permission of a name
   */
  boolean test(Predicate<String> holds);

  /** Returns the operands, from left to right. */
  Stream<Expression> leaves();

  /** Returns the operands whose actors are excluded from the result. */
  default Stream<Expression> subtracted() {
    return Stream.empty();
  }

  /**
   * Returns the expression as the Go node's error messages show it, in the text format of protocol
   * buffers.
   */
  String text();

  /** A relation or another permission of the same resource. */
  record Named(String name) implements Expression {
    @Override
    public boolean test(Predicate<String> holds) {
      return holds.test(name);
    }

    @Override
    public Stream<Expression> leaves() {
      return Stream.of(this);
    }

    @Override
    public String text() {
      return "cu:{target_relation:\"" + name + "\"}";
    }
  }

  /**
   * A relation of the objects that {@code relation} leads to. On this node only actors can be given
   * relations, and an actor has none of its own, so the expression is never true.
   */
  record Arrow(String relation, String target) implements Expression {
    @Override
    public boolean test(Predicate<String> holds) {
      return false;
    }

    @Override
    public Stream<Expression> leaves() {
      return Stream.of(this);
    }

    @Override
    public String text() {
      return "ttu:{tupleset_relation:\""
          + relation
          + "\" computed_userset_relation:\""
          + target
          + "\"}";
    }
  }

  /**
   * The operand {@code _this}: actors to which the permission itself was granted. This is
   * impossible, so the expression is never true.
   */
  record This() implements Expression {
    @Override
    public boolean test(Predicate<String> holds) {
      return false;
    }

    @Override
    public Stream<Expression> leaves() {
      return Stream.of(this);
    }

    @Override
    public String text() {
      return "this:{}";
    }
  }

  /** The operation that combines two sets of actors. */
  enum Operator {
    UNION,
    INTERSECTION,
    DIFFERENCE
  }

  /** An operator with its right operand. */
  record Step(Operator operator, Expression operand) {
    Stream<Expression> subtracted() {
      List<Expression> inner = operand.subtracted().toList();
      return operator == Operator.DIFFERENCE
          ? operand.leaves().filter(leaf -> !inner.contains(leaf))
          : inner.stream();
    }
  }

  /** Operands that are combined from left to right. */
  record Chain(Expression first, List<Step> steps) implements Expression {
    public Chain {
      steps = List.copyOf(steps);
    }

    @Override
    public boolean test(Predicate<String> holds) {
      boolean result = first.test(holds);
      for (Step step : steps) {
        result =
            switch (step.operator) {
              case UNION -> result || step.operand.test(holds);
              case INTERSECTION -> result && step.operand.test(holds);
              case DIFFERENCE -> result && !step.operand.test(holds);
            };
      }
      return result;
    }

    @Override
    public Stream<Expression> leaves() {
      return Stream.concat(
          first.leaves(),
          steps.stream().flatMap(step -> Objects.requireNonNull(step).operand.leaves()));
    }

    @Override
    public Stream<Expression> subtracted() {
      return Stream.concat(first.subtracted(), steps.stream().flatMap(Step::subtracted));
    }

    @Override
    public String text() {
      return "";
    }
  }
}
