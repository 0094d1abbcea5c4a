package io.defradb.query.aggregate;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;

/**
 * Implements the query aggregate {@code _count}: the number of rows or array elements, including
 * null ones.
 */
final class CountFunction implements AggregateFunction {
  @Override
  public String name() {
    return "_count";
  }

  @Override
  public Accumulator start(FieldKind kind) {
    return new Accumulator() {
      private long count;

      @Override
      public void add(Value value) {
        count++;
      }

      @Override
      public void addMembers(long more) {
        count += more;
      }

      @Override
      public Value result() {
        return new Value.Int(count);
      }
    };
  }
}
