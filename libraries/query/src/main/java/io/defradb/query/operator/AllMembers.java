package io.defradb.query.operator;

import io.defradb.query.plan.Expression;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * The enclosing row of the plans that run over the members of all groups, such as inner groups. It
 * caches the members while they are few, and otherwise reads the source again.
 */
final class AllMembers extends RootRow implements AutoCloseable {
  private final List<Expression> keys;
  private final Supplier<Operator> source;
  private final ExecutionContext executionContext;
  private final List<Row> cached = new ArrayList<>();
  private boolean isComplete = true;

  AllMembers(List<Expression> keys, Supplier<Operator> source, ExecutionContext executionContext) {
    this.keys = keys;
    this.source = source;
    this.executionContext = executionContext;
  }

  /** Returns the keys of the enclosing groups, which also separate inner groups. */
  List<Expression> keys() {
    return keys;
  }

  void add(Row member) {
    if (isComplete && executionContext.budget().hasRoom()) {
      cached.add(member);
      executionContext.budget().take(member.hold());
    } else if (isComplete) {
      close();
    }
  }

  Operator open() {
    return isComplete
        ? new RowsOperator(cached.iterator(), executionContext.transaction())
        : source.get();
  }

  @Override
  public void close() {
    cached.forEach(it -> executionContext.budget().giveBack(it.release()));
    cached.clear();
    isComplete = false;
  }
}
