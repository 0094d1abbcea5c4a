package io.defradb.cli.load;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.DatabaseText;
import io.defradb.cli.cell.DateReader;
import io.defradb.cli.cell.ExtendedJson;
import io.defradb.cli.cell.Field;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.NumberLiteral;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.text.BooleanText;
import io.defradb.text.NumberText;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts the values of one column for its field, by the node's own rules. */
record ColumnReader(Field field, char decimalMark, DateReader dates) {
  /** Spreadsheets abbreviate integers from this many digits on. */
  private static final int ABBREVIATED_DIGITS = 12;

  /** Converts a value. Throws a {@link DefraException} that names the field and the value. */
  Value read(@Nullable Object value) {
    Object given = value;
    if (value instanceof ExtendedJson extended) {
      given = field.kind() == FieldKind.JSON ? extended.nested() : extended.plain();
    }
    Object input;
    try {
      input = given instanceof Cell cell ? ofCell(cell) : ofJson(given);
    } catch (DefraException wrong) {
      throw rejected(given, wrong.getMessage(), wrong);
    }
    try {
      return ValueConverter.EXACT.field(field.name(), field.kind(), input);
    } catch (DefraException wrong) {
      // The converter adds this description to the errors that have the Go node's wording.
      Object expected = wrong.context().get("Expected");
      throw expected == null ? wrong : rejected(given, "is not " + expected, wrong);
    }
  }

  private CommandException rejected(@Nullable Object given, String reason, DefraException cause) {
    String text = given instanceof Cell cell ? cell.text() : String.valueOf(given);
    return new CommandException(field.name() + ": " + Notes.excerpt(text) + " " + reason, cause);
  }

  private @Nullable Object ofJson(@Nullable Object value) {
    if (!(value instanceof String || value instanceof NumberLiteral)) {
      return value;
    }
    if (field.kind() == FieldKind.DATE_TIME) {
      return dates.read(value.toString());
    }
    if (field.kind() == FieldKind.INT) {
      requireNoDouble(value.toString());
    }
    // SQLite has no types for booleans and lists.
    if (field.kind() == FieldKind.BOOLEAN && value instanceof NumberLiteral) {
      return bool(value.toString());
    }
    if (field.kind().isArray() && value instanceof String text) {
      return json(text);
    }
    return field.kind() == FieldKind.STRING ? value.toString() : value;
  }

  private @Nullable Object ofCell(Cell written) {
    FieldKind kind = field.kind();
    if (kind == FieldKind.STRING) {
      return written.text();
    }
    if (kind == FieldKind.BLOB) {
      return Objects.requireNonNullElse(DatabaseText.bytes(written.text()), written.text());
    }
    String cell = written.bare();
    if (cell.isEmpty()) {
      return null;
    }
    if (field.isNumber()) {
      return number(cell);
    }
    return switch (kind) {
      case BOOLEAN -> bool(cell);
      case DATE_TIME -> dates.read(cell);
      case ID -> cell;
      default -> kind.isArray() && cell.startsWith("{") ? array(cell) : json(cell);
    };
  }

  private Object number(String text) {
    NumberText number = NumberText.parse(text, decimalMark);
    if (number == null && NumberText.hasSymbol(text)) {
      throw new CommandException(
          "has a currency or percent sign: format the column as plain numbers, and save it again");
    }
    if (number == null && field.kind() == FieldKind.INT) {
      throw new CommandException("is not an integer; --null names strings that mean no value");
    }
    if (number == null) {
      throw new CommandException(
          "is not a number with a decimal %s; --null names strings that mean no value"
              .formatted(decimalMark == ',' ? "comma" : "point"));
    }
    String digits = number.digits();
    if (field.kind() == FieldKind.INT && !digits.chars().allMatch(Character::isDigit)) {
      var exact = new BigDecimal(digits);
      if (exact.stripTrailingZeros().scale() > 0) {
        throw new CommandException("is not an integer");
      }
      if (exact.scale() < 0 && exact.precision() - exact.scale() >= ABBREVIATED_DIGITS) {
        throw new CommandException(
            "has lost digits in a spreadsheet: format the column as text, and save it again");
      }
      requireNoDouble(digits);
    }
    return field.isDecimal() ? digits : new NumberLiteral(digits);
  }

  private static void requireNoDouble(String digits) {
    if (RoundedDigits.isInexactDouble(digits)) {
      throw new CommandException(
          "was a floating-point number, which loses digits of such an integer: read the column as"
              + " text or as Int64 of pandas, and save it again");
    }
  }

  private static Boolean bool(String word) {
    Boolean value = BooleanText.parse(word);
    if (value == null) {
      throw new CommandException("is neither true nor false");
    }
    return value;
  }

  private @Nullable Object array(String text) {
    FieldKind element = field.kind().element();
    List<@Nullable Object> items = DatabaseText.array(text, element != FieldKind.STRING);
    if (items == null) {
      return json(text);
    }
    if (element == FieldKind.BOOLEAN) {
      items.replaceAll(it -> it == null ? null : bool(it.toString()));
    }
    return items;
  }

  private static @Nullable Object json(String text) {
    try {
      return JsonText.parse(text);
    } catch (DefraException malformed) {
      throw new CommandException("is not JSON, such as [\"a\",\"b\"]", malformed);
    }
  }
}
