package io.defradb.cli.load;

import io.defradb.cli.cell.Cell;
import io.defradb.cli.cell.DateReader;
import io.defradb.cli.cell.Field;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.rows.Notes;
import io.defradb.document.FieldKind;
import io.defradb.document.NumberLiteral;
import io.defradb.text.DateStyle;
import io.defradb.text.DateText;
import io.defradb.text.NumberText;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Looks at all values of one column, and then decides how its numbers and dates are read. The
 * column's own values decide first, then those of the other columns. It never guesses.
 */
final class ColumnSurvey {
  /** A time that the node writes in another way: without trailing zeros, with Z and with T. */
  private static final Pattern REWRITTEN_TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d( .*|T.*(\\.\\d*0[-+Z].*|[-+]00:00))");

  private final String name;
  private final Spelling spelling;
  private final @Nullable Field declared;
  private final TypeGuess withPoint = new TypeGuess('.');
  private final TypeGuess withComma = new TypeGuess(',');

  /** The first reading has a decimal point, the second a decimal comma. */
  private final Evidence numbers = new Evidence();

  /** The first reading begins with the day, the second with the month. */
  private final Evidence dates = new Evidence();

  /** The doubtful cells of a declared field, by decimal mark. */
  private final Map<Character, DoubtfulCells> doubtful = new HashMap<>();

  private @Nullable Sample shortYear;
  private boolean hasLocalDates;
  private boolean hasCodes;
  private boolean mayBeRounded;
  private boolean hasCommas;
  private boolean hasIntegers;
  private boolean hasFractions;

  /** Whether a value such as 1.200 is either thousands or a fraction with a needless zero. */
  private boolean hasRoundValues;

  private @Nullable Sample abbreviated;
  private @Nullable Sample rewrittenTime;

  /**
   * Begins a survey.
   *
   * @param name the name of the field
   * @param declared the field; {@code null} = its type is inferred
   */
  ColumnSurvey(String name, @Nullable Field declared, Spelling spelling) {
    this.name = name;
    this.declared = declared;
    this.spelling = spelling;
    if (declared != null) {
      for (char mark : List.of('.', ',')) {
        doubtful.put(mark, new DoubtfulCells(declared, spelling, mark));
      }
    }
  }

  String name() {
    return name;
  }

  boolean hasCodes() {
    return hasCodes;
  }

  boolean mayBeRounded() {
    return mayBeRounded;
  }

  void add(long line, @Nullable Object value) {
    if (declared == null) {
      withPoint.add(line, value);
      withComma.add(line, value);
    }
    doubtful.values().forEach(cells -> cells.add(line, value));
    String text = value instanceof Cell cell ? cell.bare() : value instanceof String it ? it : null;
    if (!hasCodes && declared != null && declared.kind() == FieldKind.STRING) {
      hasCodes = value instanceof NumberLiteral || (text != null && RewrittenCodes.isCode(text));
    }
    if (text == null) {
      return;
    }
    var sample = new Sample(line, text);
    mayBeRounded = mayBeRounded || (value instanceof Cell && RoundedDigits.isPossible(text));
    if (value instanceof Cell && abbreviated == null && NumberText.isAbbreviated(text)) {
      abbreviated = sample;
    }
    if (value instanceof Cell && (declared == null || declared.isNumber())) {
      addNumber(sample);
    }
    if (declared == null || declared.kind() == FieldKind.DATE_TIME) {
      addDate(sample);
      if (value instanceof String
          && rewrittenTime == null
          && REWRITTEN_TIME.matcher(text).matches()) {
        rewrittenTime = sample;
      }
    }
  }

  private void addNumber(Sample value) {
    String text = value.text();
    NumberText point = NumberText.parse(text, '.');
    NumberText comma = NumberText.parse(text, ',');
    numbers.add(
        value, point == null ? null : point.digits(), comma == null ? null : comma.digits());
    hasCommas |= comma != null && text.contains(",");
    if (point != null && comma != null) {
      hasIntegers |= point.equals(comma);
      hasRoundValues |= !point.equals(comma) && text.endsWith("0");
    } else if (point != null || comma != null) {
      hasFractions |= !NumberText.isAbbreviated(text);
    }
  }

  private void addDate(Sample value) {
    DateText date = DateText.parse(value.text());
    if (date != null) {
      dates.add(value, date.day(DateStyle.DMY, 2000), date.day(DateStyle.MDY, 2000));
      hasLocalDates |= date.offset().isEmpty();
      shortYear = shortYear == null && !date.hasCentury() ? value : shortYear;
    }
  }

  /** Adds the evidence of this column to that of the file, if it has numbers or dates. */
  void report(Evidence allNumbers, Evidence allDates) {
    if (hasNumbers()) {
      allNumbers.addCertain(numbers);
    }
    if (field('.').kind() == FieldKind.DATE_TIME) {
      allDates.addCertain(dates);
    }
  }

  private boolean hasNumbers() {
    return field('.').isNumber() || field(',').isNumber();
  }

  private Field field(char decimalMark) {
    return declared != null
        ? declared
        : Objects.requireNonNull(Field.of(name, guess(decimalMark).type()));
  }

  private TypeGuess guess(char decimalMark) {
    return decimalMark == ',' ? withComma : withPoint;
  }

  /**
   * Returns the reader of the column. Throws if its values are ambiguous or contradict each other.
   *
   * @param impliesPoint whether a number that nothing else explains has a decimal point
   */
  ColumnReader decide(Evidence allNumbers, Evidence allDates, boolean impliesPoint, Notes notes) {
    Character given = spelling.decimalMark();
    char mark = given != null ? given : hasNumbers() ? mark(allNumbers, impliesPoint, notes) : '.';
    Field field = field(mark);
    checkAbbreviated(field, notes);
    if (declared == null) {
      explain(guess(mark), notes);
    } else {
      Objects.requireNonNull(doubtful.get(mark)).report(notes);
    }
    boolean isDate = field.kind() == FieldKind.DATE_TIME;
    if (isDate && rewrittenTime != null) {
      notes.print(
          "In the column %s, %s is stored as the same time in another notation; a String field keeps the text."
              .formatted(name, rewrittenTime));
    }
    if (isDate && hasLocalDates && spelling.zone() == null && notes.isNew("zone")) {
      notes.print("Dates without a time zone are read as UTC; --time-zone changes that.");
    }
    return new ColumnReader(
        field,
        mark,
        new DateReader(
            isDate ? style(allDates, notes) : DateStyle.DMY,
            Objects.requireNonNullElse(spelling.firstYear(), 2000),
            Objects.requireNonNullElse(spelling.zone(), ZoneOffset.UTC)));
  }

  /** Reports IDs that a spreadsheet has rounded. The reader rejects those of an Int field. */
  private void checkAbbreviated(Field field, Notes notes) {
    if (abbreviated == null) {
      return;
    }
    String finding = "has " + abbreviated + ", which a spreadsheet may have rounded";
    if (declared == null && field.isNumber() && !hasFractions) {
      throw undecided(
          finding, "save the column with all its digits, or give --types " + name + ":Float");
    }
    if (field.kind() == FieldKind.STRING || (field.isNumber() && field.kind() != FieldKind.INT)) {
      notes.print("Warning: the column " + name + " " + finding + ".");
    }
  }

  /** Reports what could be wrong with an inferred type. Throws for a stray word. */
  private void explain(TypeGuess guess, Notes notes) {
    Sample word = guess.strayWord();
    if (word == null && spelling.decimalMark() == null && guess.type().equals("String")) {
      word = withComma.strayWord();
    }
    if (word != null) {
      throw undecided(
          "has " + word + " among numbers, dates or booleans",
          "give --null with the text if it means no value, or remove a row of units");
    }
    if (guess.strayCode() != null) {
      throw undecided(
          "has " + guess.strayCode() + ", which could be a number or a code",
          "give --types " + name + ":Int --codes-as-numbers");
    }
    if (guess.firstMismatch() != null) {
      notes.print(
          "%s is a String because of %s; --types or --null changes that."
              .formatted(name, guess.firstMismatch()));
    }
    if (guess.firstDoubtfulNumber() != null) {
      notes.print(
          "In the column %s, %s is read as a number; --types %s:String keeps the text."
              .formatted(name, guess.firstDoubtfulNumber(), name));
    }
    if (guess.couldBeDays()) {
      notes.print(
          "%s has numbers; if they are a spreadsheet's dates, give --types %s:DateTime --dates excel."
              .formatted(name, name));
    }
  }

  private char mark(Evidence all, boolean impliesPoint, Notes notes) {
    String remedy = "give --decimal . or --decimal ,";
    Evidence decisive = decisive(numbers, all);
    if (numbers.forFirst() != null && numbers.forSecond() != null) {
      throw undecided(
          "has a decimal point (%s) and a decimal comma (%s)"
              .formatted(numbers.forFirst(), numbers.forSecond()),
          remedy);
    }
    if (decisive != null && decisive.forSecond() != null) {
      if (impliesPoint && numbers.ambiguous() != null) { // one mistyped cell must not decide
        throw undecided(
            "has %s, which is unclear because of the decimal comma of %s"
                .formatted(numbers.ambiguous(), decisive.forSecond()),
            remedy);
      }
      if (notes.isNew("comma")) {
        notes.print("Numbers have a decimal comma, as " + decisive.forSecond() + " shows.");
      }
      noteReading(numbers, "with a decimal comma; --decimal", notes);
      return ',';
    }
    Sample open = numbers.ambiguous();
    boolean isImplied = impliesPoint && all.forSecond() == null && !hasCommas && !suggestsGroups();
    if (decisive == null && open != null && !isImplied) {
      throw undecided("has " + open + ", which could be a fraction or thousands", remedy);
    }
    noteReading(numbers, "with a decimal point; --decimal", notes);
    return '.';
  }

  /**
   * Returns whether 1.200 could be thousands although commas separate the cells, as in the files of
   * Google Sheets. Only decimals have both needless zeros and values without a fraction.
   */
  private boolean suggestsGroups() {
    if (declared != null && (declared.isDecimal() || declared.kind() == FieldKind.INT)) {
      return !declared.isDecimal();
    }
    return hasIntegers && hasRoundValues;
  }

  private DateStyle style(Evidence all, Notes notes) {
    DateStyle given = spelling.dates();
    if (shortYear != null && (given == null || spelling.firstYear() == null)) {
      throw undecided(
          "has " + shortYear + ", whose year has two digits",
          "give --dates dmy, mdy or ymd, and the earliest year, such as --first-year 1950");
    }
    if (given != null && !given.isCount()) {
      return given;
    }
    String remedy = "give --dates dmy or --dates mdy";
    if (dates.forFirst() != null && dates.forSecond() != null) {
      throw undecided(
          "has the day first (%s) and the month first (%s)"
              .formatted(dates.forFirst(), dates.forSecond()),
          remedy);
    }
    Evidence decisive = decisive(dates, all);
    if (dates.ambiguous() != null && (decisive == null || given != null)) {
      throw undecided(
          "has " + dates.ambiguous() + ", which could begin with the day or the month", remedy);
    }
    if (given != null || decisive == null) {
      return given != null ? given : DateStyle.DMY;
    }
    boolean isDayFirst = decisive.forFirst() != null;
    if (notes.isNew("order " + isDayFirst)) {
      notes.print(
          isDayFirst
              ? "Dates begin with the day, as " + decisive.forFirst() + " shows."
              : "Dates begin with the month, as " + decisive.forSecond() + " shows.");
    }
    noteReading(dates, "with the " + (isDayFirst ? "day" : "month") + " first; --dates", notes);
    return isDayFirst ? DateStyle.DMY : DateStyle.MDY;
  }

  /** Names the first value of the column that the other notation would give another meaning. */
  private void noteReading(Evidence own, String readingAndFlag, Notes notes) {
    if (own.ambiguous() != null) {
      notes.print(
          "In the column %s, %s is read %s changes that."
              .formatted(name, own.ambiguous(), readingAndFlag));
    }
  }

  private static @Nullable Evidence decisive(Evidence own, Evidence all) {
    return own.isDecisive() ? own : all.isDecisive() ? all : null;
  }

  private CommandException undecided(String finding, String remedy) {
    String asText = declared == null ? " (--types " + name + ":String keeps the text)" : "";
    return new CommandException("the column " + name + " " + finding + ": " + remedy + asText);
  }
}
