package io.defradb.query.aggregate;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.query.filter.Numbers;
import java.util.List;

/**
 * The registry of the query language's aggregate functions ({@code _count}, {@code _sum}, {@code
 * _avg}, {@code _min}, {@code _max}), with lookup by name.
 */
public final class AggregateFunctions {
  private static final List<AggregateFunction> ALL =
      List.of(
          new CountFunction(),
          new SumFunction(),
          new AverageFunction(),
          new ExtremeFunction("_min", false),
          new ExtremeFunction("_max", true));

  private AggregateFunctions() {}

  /** Returns the function with the given name, or throws INVALID_REQUEST. */
  public static AggregateFunction byName(String name) {
    for (AggregateFunction function : ALL) {
      if (function.name().equals(name)) {
        return function;
      }
    }
    throw new DefraException(ErrorCode.INVALID_REQUEST, "field or alias not found", "Name", name);
  }

  /** Returns whether an aggregate over numbers, decimals or times uses a value. */
  public static boolean isInput(FieldKind kind, Value value) {
    return kind == FieldKind.DATE_TIME || kind == FieldKind.DECIMAL
        ? value instanceof Value.Text
        : Numbers.isNumber(value);
  }
}
