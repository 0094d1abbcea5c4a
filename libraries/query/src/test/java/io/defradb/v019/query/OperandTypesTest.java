package io.defradb.v019.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.query.filter.FieldTests;
import io.defradb.request.Filter.Condition;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperandTypesTest {
  private static final Value STORED = new Value.Items(List.of(new Value.Float64(1)));
  private static final Value WITH_INTEGER = new Value.Items(List.of(new Value.Int(1)));

  private static boolean matches(Value value, String operator, Value operand) {
    return FieldTests.of(
            FieldKind.JSON, new Condition.Compare(operator, operand), new OperandTypes())
        .matches(value);
  }

  @Test
  void givenAnIntegerInAList_whenComparedWithStoredJson_thenItEqualsTheSameNumber() {
    assertThat(matches(STORED, "_eq", WITH_INTEGER)).isTrue();
    assertThat(matches(STORED, "_ne", WITH_INTEGER)).isFalse();
    assertThat(matches(STORED, "_in", new Value.Items(List.of(WITH_INTEGER)))).isTrue();
    assertThat(matches(STORED, "_nin", new Value.Items(List.of(WITH_INTEGER)))).isFalse();
    assertThat(matches(STORED, "_eq", STORED)).isTrue();
    assertThat(matches(STORED, "_in", new Value.Items(List.of(WITH_INTEGER, STORED)))).isTrue();
  }

  @Test
  void givenAJsonOperandWithoutOrder_whenCompared_thenItsGoTypeIsNamed() {
    assertThatThrownBy(() -> matches(Value.NULL, "_gt", Value.Bool.TRUE))
        .hasMessage("unexpected type. Property: condition, Actual: bool");
    assertThatThrownBy(() -> matches(Value.NULL, "_like", STORED))
        .hasMessage("unexpected type. Property: condition, Actual: []interface {}");
  }
}
