package io.defradb.cli.load;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.DatabaseText;
import io.defradb.cli.cell.ExtendedJson;
import io.defradb.cli.cell.Field;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.NumberLiteral;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.text.BooleanText;
import io.defradb.text.DateStyle;
import io.defradb.text.DateText;
import io.defradb.text.NumberText;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Infers the narrowest type that holds all values of a column without losing a digit. */
final class TypeGuess {
  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][-+]?\\d{1,4})?");
  private static final Pattern INTEGER = Pattern.compile("-?\\d+");

  private static final Pattern TIMESTAMP = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ].*");

  /** The numbers that spreadsheets have for the days from 1954 to 2064. */
  private static final Pattern SERIAL_DAY = Pattern.compile("[2-5]\\d{4}(\\.\\d+)?");

  /** The form in which R writes round numbers, up to the size that an Int column accepts. */
  private static final Pattern ROUND_NUMBER = Pattern.compile("-?\\d(\\.\\d{1,5})?e\\+(0[5-9]|10)");

  /** What people and programs write for a missing value. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "(?i)#?n[./]?a\\.?|nan|nat|null|none|nil|unknown|missing|tbd|\\\\N|[-.?\u2013\u2014]+");

  private static final int DIGITS_OF_ANY_DOUBLE = 15;

  private enum Shape {
    BOOLEAN,
    NUMBER,
    DATE,
    BLOB,
    TEXT,
    LIST,
    OBJECT
  }

  private final char decimalMark;
  private final Set<Shape> shapes = EnumSet.noneOf(Shape.class);
  private boolean isCsv;
  private boolean hasNulls;
  private boolean hasStrings;
  private boolean hasMongoDates;
  private boolean hasFractions;
  private boolean fitsInt = true;
  private boolean fitsFloat = true;
  private @Nullable TypeGuess items;
  private long typedCount;
  private long textCount;
  private long symbolCount;
  private long doubtfulCount;
  private @Nullable Sample firstText;
  private @Nullable Sample firstDoubtful;
  private @Nullable Sample firstWord;
  private boolean hasOnlyPlaceholders = true;
  private boolean hasPadded;
  private boolean hasTrueLetter;
  private boolean hasOtherWords;
  private boolean hasBraces;

  /**
   * Whether a cell has an array with a comma. Otherwise its braces can belong to a GUID or a
   * template.
   */
  private boolean hasSeveralItems;

  private boolean couldBeDays = true;

  TypeGuess(char decimalMark) {
    this.decimalMark = decimalMark;
  }

  void add(long line, @Nullable Object value) {
    switch (value) {
      case null -> hasNulls = true;
      case Cell cell -> addCell(line, cell);
      case ExtendedJson extended -> addExtended(line, extended);
      case NumberLiteral number -> addNumber(number.text());
      case String text -> {
        hasStrings = true;
        DateText date = TIMESTAMP.matcher(text).matches() ? date(text) : null;
        shapes.add(date == null || date.offset().isEmpty() ? Shape.TEXT : Shape.DATE);
      }
      case List<?> list -> {
        shapes.add(Shape.LIST);
        TypeGuess ofItems = items == null ? new TypeGuess(decimalMark) : items;
        list.forEach(item -> ofItems.add(line, item));
        items = ofItems;
      }
      case Boolean _ -> shapes.add(Shape.BOOLEAN);
      default -> shapes.add(Shape.OBJECT);
    }
  }

  private void addExtended(long line, ExtendedJson value) {
    switch (value.wrapper()) {
      case "$date" -> {
        shapes.add(Shape.DATE);
        hasMongoDates = true;
      }
      case "$binary" -> shapes.add(Shape.BLOB);
      case "$numberDecimal" -> {
        shapes.add(Shape.NUMBER);
        fitsInt = false;
        fitsFloat = false;
      }
      default -> {
        fitsInt &= !value.wrapper().equals("$numberDouble");
        add(line, value.plain());
      }
    }
  }

  private void addCell(long line, Cell cell) {
    isCsv = true;
    String text = cell.isGuarded() ? cell.text() : cell.bare();
    if (text.isEmpty()) { // null in every type but String
      return;
    }
    NumberText number = cell.isGuarded() ? null : NumberText.parse(text, decimalMark);
    if (number != null && ROUND_NUMBER.matcher(number.digits()).matches()) {
      number =
          new NumberText(new BigDecimal(number.digits()).toPlainString(), NumberText.Form.PLAIN);
    }
    if (number != null && number.form() != NumberText.Form.PADDED) {
      addNumber(number.digits());
      fitsFloat &= !number.hasTrailingZero();
      couldBeDays &= SERIAL_DAY.matcher(number.digits()).matches();
      hasFractions |= number.digits().contains(".");
      doubtfulCount += number.form() == NumberText.Form.DOUBTFUL ? 1 : 0;
      if (number.form() == NumberText.Form.DOUBTFUL && firstDoubtful == null) {
        firstDoubtful = new Sample(line, text);
      }
    } else if (BooleanText.isCertain(text)) {
      shapes.add(Shape.BOOLEAN);
    } else if (date(text) != null) {
      shapes.add(Shape.DATE);
    } else if (DatabaseText.bytes(text) != null) {
      shapes.add(Shape.BLOB);
    } else if (text.equals("{}")) { // an empty array of PostgreSQL, or an empty object
      hasBraces = true;
    } else if (addStructure(line, text)) {
      return;
    } else {
      hasTrueLetter |= text.equals("t");
      hasOtherWords |= !text.equals("t") && !text.equals("f");
      hasPadded |= number != null;
      if (number == null && !NumberText.hasSymbol(text)) {
        firstWord = firstWord == null ? new Sample(line, text) : firstWord;
        hasOnlyPlaceholders = hasOnlyPlaceholders && PLACEHOLDER.matcher(text).matches();
      }
      shapes.add(Shape.TEXT);
      textCount++;
      symbolCount += NumberText.hasSymbol(text) ? 1 : 0;
      firstText = firstText == null ? new Sample(line, text) : firstText;
      return;
    }
    typedCount++;
  }

  /** Adds a cell with an array of PostgreSQL, or with a JSON object that can be stored exactly. */
  private boolean addStructure(long line, String text) {
    List<@Nullable Object> array = DatabaseText.array(text, true);
    if (array != null) {
      hasSeveralItems |= array.size() > 1;
      add(line, array);
      return true;
    }
    try {
      if (text.startsWith("{\"")
          && !ValueConverter.EXACT.value(FieldKind.JSON, JsonText.parse(text)).isNull()) {
        shapes.add(Shape.OBJECT);
        return true;
      }
      return false;
    } catch (DefraException notJson) {
      return false;
    }
  }

  private static @Nullable DateText date(String text) {
    DateText date = DateText.parse(text);
    return date == null
            || (date.day(DateStyle.DMY, 2000) == null && date.day(DateStyle.MDY, 2000) == null)
        ? null
        : date;
  }

  private void addNumber(String digits) {
    shapes.add(Shape.NUMBER);
    boolean isInteger = INTEGER.matcher(digits).matches();
    if (isInteger && digits.length() <= DIGITS_OF_ANY_DOUBLE) {
      return;
    }
    fitsInt &= isInteger && new BigInteger(digits).bitLength() < Long.SIZE;
    if (fitsFloat && NUMBER.matcher(digits).matches()) { // NaN is rejected later
      double nearest = Double.parseDouble(digits);
      fitsFloat =
          Double.isFinite(nearest)
              && BigDecimal.valueOf(nearest).compareTo(new BigDecimal(digits)) == 0;
    }
  }

  /** Returns whether all values are numbers. */
  boolean isNumber() {
    return shapes.equals(Set.of(Shape.NUMBER)) && (firstDoubtful == null || hasFractions);
  }

  /** Returns the type, as {@link Field#of} takes it. */
  String type() {
    if (isNumber() && !hasBraces) {
      return fitsInt ? "Int" : fitsFloat ? "Float" : Field.DECIMAL;
    }
    if (isCsv
        && (shapes.contains(Shape.LIST)
            ? !hasSeveralItems
            : hasBraces && !shapes.contains(Shape.OBJECT))) {
      return "String";
    }
    if (shapes.equals(Set.of(Shape.TEXT)) && hasTrueLetter && !hasOtherWords) {
      return "Boolean"; // as PostgreSQL writes it
    }
    if (shapes.size() != 1) {
      return isCsv || Set.of(Shape.TEXT, Shape.DATE).containsAll(shapes) ? "String" : "JSON";
    }
    return switch (shapes.iterator().next()) {
      case BOOLEAN -> "Boolean";
      case DATE -> hasStrings && hasMongoDates ? "String" : "DateTime";
      case BLOB -> "Blob";
      case TEXT, NUMBER -> "String";
      case LIST ->
          items == null
              ? "JSON"
              : isCsv && items.listType().equals("JSON") ? "[String]" : items.listType();
      case OBJECT -> "JSON";
    };
  }

  private String listType() {
    String type = type().equals("DateTime") ? "String" : type();
    return !shapes.isEmpty() && List.of("Boolean", "Int", "Float", "String").contains(type)
        ? "[" + type + (hasNulls ? "]" : "!]")
        : "JSON";
  }

  /** Returns whether all values are cells with numbers that spreadsheets have for recent days. */
  boolean couldBeDays() {
    return isCsv && isNumber() && couldBeDays;
  }

  /**
   * Returns the first word among numbers, dates or booleans, if the words are fewer or all stand
   * for missing values. A column with leading zeros has codes, which may also be words.
   */
  @Nullable Sample strayWord() {
    return shapes.size() == 2 && !hasPadded && (hasOnlyPlaceholders || typedCount > textCount)
        ? firstWord
        : null;
  }

  /** Returns the first of a few cells such as {@code (3)} in a column of plain integers. */
  @Nullable Sample strayCode() {
    return shapes.equals(Set.of(Shape.NUMBER)) && !isNumber() && 2 * doubtfulCount < typedCount
        ? firstDoubtful
        : null;
  }

  /** Returns the value that makes a column of mostly numbers or dates a String, if there is one. */
  @Nullable Sample firstMismatch() {
    if (!type().equals("String") || typedCount + symbolCount < textCount - symbolCount) {
      return null;
    }
    return firstText == null ? firstDoubtful : firstText;
  }

  /** Returns the first value in a column of numbers that could also be a code. */
  @Nullable Sample firstDoubtfulNumber() {
    return isNumber() ? firstDoubtful : null;
  }
}
