package io.defradb.cli.cell;

import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import org.jspecify.annotations.Nullable;

/**
 * A field of a collection that a file can fill.
 *
 * @param defaultValue the declared default as JSON input; {@code null} = none
 */
public record Field(String name, FieldKind kind, @Nullable Object defaultValue) {
  /** The name of the type {@code String @decimal} in {@code --types}. */
  public static final String DECIMAL = "Decimal";

  /** Returns a field without a default; {@code null} if the type is unknown. */
  public static @Nullable Field of(String name, String type) {
    FieldKind kind = type.equals(DECIMAL) ? FieldKind.DECIMAL : FieldKind.bySdl(type);
    return kind == null ? null : new Field(name, kind, null);
  }

  /** Returns whether the field is a string that holds an exact number. */
  public boolean isDecimal() {
    return kind == FieldKind.DECIMAL;
  }

  /** Returns whether the field holds one number. */
  public boolean isNumber() {
    return isDecimal()
        || kind == FieldKind.INT
        || kind == FieldKind.FLOAT64
        || kind == FieldKind.FLOAT32;
  }

  /** Returns the declaration of the field in SDL. */
  public String sdl() {
    return name + ": " + (isDecimal() ? "String @decimal" : kind.sdl().replace("Float64", "Float"));
  }

  /** Returns the value of a new document that does not set the field. */
  public Value initialValue() {
    return ValueConverter.ROUNDING.value(kind, defaultValue);
  }
}
