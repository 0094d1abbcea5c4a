package io.defradb.query.aggregate;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.ValueOrder;

/**
 * Implements the query aggregates {@code _min} and {@code _max}: the smallest or largest non-null
 * number or time, or null if there is none.
 */
final class ExtremeFunction implements AggregateFunction {
  private final String name;
  private final boolean isGreatest;

  ExtremeFunction(String name, boolean isGreatest) {
    this.name = name;
    this.isGreatest = isGreatest;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public boolean isForTimes() {
    return true;
  }

  @Override
  public Accumulator start(FieldKind kind) {
    return new Accumulator() {
      private Value best = Value.NULL;

      @Override
      public void add(Value value) {
        if (!AggregateFunctions.isInput(kind, value)) {
          return;
        }
        if (best.isNull() || (ValueOrder.of(kind).compare(value, best) > 0) == isGreatest) {
          best = value;
        }
      }

      @Override
      public Value result() {
        return best;
      }
    };
  }
}
