package io.defradb.query.aggregate;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;

/**
 * Implements the query aggregate {@code _sum}: the sum of the non-null values, or 0 if there are
 * none.
 */
final class SumFunction implements AggregateFunction {
  @Override
  public String name() {
    return "_sum";
  }

  @Override
  public Accumulator start(FieldKind kind) {
    if (kind == FieldKind.DECIMAL) {
      return DecimalSum.total();
    }
    var sum = new Sum();
    return new Accumulator() {
      @Override
      public void add(Value value) {
        sum.add(value);
      }

      @Override
      public Value result() {
        return sum.result();
      }
    };
  }
}
