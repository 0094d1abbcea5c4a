package io.defradb.query.filter;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.util.function.Predicate;

/**
 * Implements the query filter operators {@code _like} and {@code _ilike} (case-insensitive), which
 * match strings against a {@link LikePattern}.
 */
final class LikeOperator implements FilterOperator {

  private final String name;
  private final String description;
  private final boolean isCaseIgnored;

  LikeOperator(String name, String description, boolean isCaseIgnored) {
    this.name = name;
    this.description = description;
    this.isCaseIgnored = isCaseIgnored;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public String description() {
    return description;
  }

  @Override
  public OperandType operandType() {
    return OperandType.TEXT;
  }

  @Override
  public boolean isFor(FieldKind kind) {
    return kind == FieldKind.STRING
        || kind == FieldKind.BLOB
        || kind == FieldKind.JSON
        || kind == FieldKind.DECIMAL;
  }

  @Override
  public boolean isComparable(FieldKind kind, Value operand) {
    return operand instanceof Value.Text;
  }

  @Override
  public ValueTest prepare(FieldKind kind, Value operand) {
    String written = ((Value.Text) operand).value();
    Predicate<String> test = isCaseIgnored ? inAnyCase(written) : new LikePattern(written)::matches;
    return value -> value instanceof Value.Text it && test.test(it.value());
  }

  /** Returns a test that accepts what matches by the default or by the Turkic rules of case. */
  private static Predicate<String> inAnyCase(String written) {
    var usual = new LikePattern(CaseFolding.DEFAULT.fold(written));
    var turkic = new LikePattern(CaseFolding.TURKIC.fold(written));
    boolean isPatternTurkic = CaseFolding.hasDotlessI(written);
    return text ->
        usual.matches(CaseFolding.DEFAULT.fold(text))
            || ((isPatternTurkic || CaseFolding.hasDotlessI(text))
                && turkic.matches(CaseFolding.TURKIC.fold(text)));
  }
}
