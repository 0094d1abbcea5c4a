package io.defradb.query.aggregate;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;

/**
 * Implements the query aggregate {@code _avg}: the sum of the non-null values divided by their
 * number, or null if there are none.
 */
final class AverageFunction implements AggregateFunction {
  @Override
  public String name() {
    return "_avg";
  }

  @Override
  public Accumulator start(FieldKind kind) {
    if (kind == FieldKind.DECIMAL) {
      return DecimalSum.average();
    }
    var sum = new Sum();
    return new Accumulator() {
      @Override
      public void add(Value value) {
        sum.add(value);
      }

      @Override
      public Value result() {
        return sum.count() == 0 ? Value.NULL : new Value.Float64(sum.toDouble() / sum.count());
      }
    };
  }
}
