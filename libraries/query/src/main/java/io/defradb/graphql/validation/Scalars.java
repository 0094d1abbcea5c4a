package io.defradb.graphql.validation;

import io.defradb.document.FieldKind;
import io.defradb.document.InexactValueException;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.schema.TypeDef;
import io.defradb.graphql.syntax.Literal;
import io.defradb.graphql.syntax.TypeRef;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Coerces GraphQL literals and variables to scalar types, with the {@link ValueConverter} that all
 * routes use. It adds the rules of GraphQL: an ID is any string or integer, and a literal with a
 * fraction or an exponent is not an Int.
 */
public final class Scalars {
  private Scalars() {}

  /** Returns the converter for the members of an input object. */
  public static ValueConverter converter(TypeDef.InputType input) {
    // The vector of a similarity is neither stored nor tested for equality.
    return isSimilarity(input) ? ValueConverter.ROUNDING : ValueConverter.ARGUMENT;
  }

  static boolean isSimilarity(TypeDef.InputType input) {
    return input.name().endsWith("__SimilaritySelector");
  }

  /**
   * Coerces the value of a variable.
   *
   * @throws DefraException INVALID_VALUE
   */
  public static Value ofVariable(String scalar, @Nullable Object input, ValueConverter converter) {
    if (scalar.equals("ID")) {
      boolean isInteger =
          input instanceof Long || input instanceof Integer || input instanceof BigInteger;
      return converter.value(FieldKind.STRING, isInteger ? String.valueOf(input) : input);
    }
    if (scalar.equals(FieldKind.DECIMAL.sdl())) {
      return converter.value(FieldKind.DECIMAL, input);
    }
    return converter.value(
        Objects.requireNonNullElse(FieldKind.bySdl(scalar), FieldKind.JSON), input);
  }

  /**
   * Coerces a literal. Inside JSON, unquoted words are strings.
   *
   * @param variables returns the value of a variable inside JSON
   * @throws DefraException INVALID_VALUE
   */
  public static Value ofLiteral(
      String scalar, Literal literal, Function<String, Value> variables, ValueConverter converter) {
    if (literal instanceof Literal.Int number && !scalar.equals("JSON")) {
      Object input = scalar.equals("ID") ? number.digits() : new NumberLiteral(number.digits());
      return ofVariable(scalar, input, converter);
    }
    if ((literal instanceof Literal.EnumValue && !scalar.equals("JSON"))
        || (literal instanceof Literal.Float && scalar.equals("Int"))) {
      throw new DefraException(ErrorCode.INVALID_VALUE, "the literal is not of type " + scalar);
    }
    return ofVariable(scalar, input(literal, variables), converter);
  }

  private static @Nullable Object input(Literal literal, Function<String, Value> variables) {
    return switch (literal) {
      case Literal.Null _ -> null;
      case Literal.Bool(boolean flag) -> flag;
      // Inside JSON, the integer -0 is 0, as in the Go node. DocIDs depend on it.
      case Literal.Int(String digits) -> new NumberLiteral(digits.equals("-0") ? "0" : digits);
      case Literal.Float(String digits) -> new NumberLiteral(digits);
      case Literal.Text(String text) -> text;
      case Literal.EnumValue(String name) -> name;
      case Literal.Variable(String name) -> ValueConverter.input(variables.apply(name));
      case Literal.ListValue(var values) -> {
        var items = new ArrayList<@Nullable Object>();
        values.forEach(it -> items.add(input(it, variables)));
        yield items;
      }
      case Literal.ObjectValue object -> {
        var members = new LinkedHashMap<String, @Nullable Object>();
        for (Literal.Member member : object.members()) {
          members.put(member.name(), input(member.value(), variables));
        }
        yield members;
      }
    };
  }

  /**
   * Returns the line of an error message for a rejected value. It names the cause if the value has
   * the right type.
   *
   * @param found the value as it is shown
   * @param cause the error of the coercion; null if there was none
   */
  public static String error(TypeRef type, Object found, @Nullable DefraException cause) {
    String line = "Expected type \"" + type + "\", found " + found;
    return cause instanceof InexactValueException ? line + ": " + cause.text() + "." : line + ".";
  }
}
