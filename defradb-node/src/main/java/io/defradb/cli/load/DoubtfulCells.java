package io.defradb.cli.load;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.Field;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.document.FieldKind;
import io.defradb.document.NumberLiteral;
import io.defradb.text.BooleanText;
import io.defradb.text.DateStyle;
import io.defradb.text.NumberText;
import java.util.EnumMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names the cells of a column that its declared type stores in another form, in which they could
 * mean something else. An inferred type would have kept them as they are.
 */
final class DoubtfulCells {
  private static final Pattern COMPACT_DATE = Pattern.compile("\\d{8}");

  private enum Doubt {
    PADDED("would lose its leading zeros; a String field keeps codes"),
    CODE("is read as a number; a String field keeps codes"),
    TRAILING_ZERO("loses its trailing zeros; a decimal or String field keeps them"),
    WORD("is read as true or false"),
    DATE("is read as year, month and day"),
    NUMBER("is a number, and becomes a string");

    private final String effect;

    Doubt(String effect) {
      this.effect = effect;
    }
  }

  private final Field field;
  private final Spelling spelling;
  private final char decimalMark;
  private final Map<Doubt, Sample> firsts = new EnumMap<>(Doubt.class);
  private final Map<Doubt, Long> counts = new EnumMap<>(Doubt.class);

  DoubtfulCells(Field field, Spelling spelling, char decimalMark) {
    this.field = field;
    this.spelling = spelling;
    this.decimalMark = decimalMark;
  }

  void add(long line, @Nullable Object value) {
    if (!(value instanceof Cell || value instanceof String || value instanceof NumberLiteral)) {
      return;
    }
    String text = value instanceof Cell cell ? cell.bare() : value.toString();
    Doubt doubt = doubt(value, text);
    if (doubt != null) {
      firsts.putIfAbsent(doubt, new Sample(line, text));
      counts.merge(doubt, 1L, Long::sum);
    }
  }

  private @Nullable Doubt doubt(Object value, String text) {
    if (field.isNumber()) {
      Doubt doubt = ofNumber(text);
      return value instanceof NumberLiteral && doubt != Doubt.PADDED ? null : doubt;
    }
    DateStyle dates = spelling.dates();
    return switch (field.kind()) {
      case BOOLEAN ->
          value instanceof Cell && !BooleanText.isCertain(text) && BooleanText.parse(text) != null
              ? Doubt.WORD
              : null;
      case DATE_TIME ->
          (dates == null || !dates.isCount()) && COMPACT_DATE.matcher(text).matches()
              ? Doubt.DATE
              : null;
      case STRING -> value instanceof NumberLiteral ? Doubt.NUMBER : null;
      default -> null;
    };
  }

  private @Nullable Doubt ofNumber(String text) {
    NumberText number = NumberText.parse(text, decimalMark);
    if (number == null) {
      return null;
    }
    return switch (number.form()) {
      case PADDED -> Doubt.PADDED;
      case DOUBTFUL -> text.contains("e-") || text.contains("e+") ? null : Doubt.CODE;
      case PLAIN -> !field.isDecimal() && number.hasTrailingZero() ? Doubt.TRAILING_ZERO : null;
    };
  }

  /** Throws for a code that would become a number, unless the user has chosen that. */
  void report(Notes notes) {
    firsts.forEach((doubt, first) -> {
      long more = counts.getOrDefault(doubt, 1L) - 1;
      String finding =
          "in the column %s, %s%s %s"
              .formatted(
                  field.name(), first, more > 0 ? " (and " + more + " more)" : "", doubt.effect);
      if (doubt != Doubt.PADDED && (doubt != Doubt.CODE || field.kind() != FieldKind.INT)) {
        notes.print("Warning: " + finding + ".");
      } else if (!spelling.readsCodes()) {
        throw new CommandException(finding + ", and --codes-as-numbers stores the numbers");
      }
    });
  }
}
