package io.defradb.cli.cell;

import io.defradb.cli.command.CommandException;
import io.defradb.text.DateStyle;
import io.defradb.text.DateText;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts the dates of a column to RFC 3339.
 *
 * @param firstYear the first of the hundred years that a year of two digits can mean
 * @param zone applies to dates without an offset
 */
public record DateReader(DateStyle style, int firstYear, ZoneId zone) {
  private static final Pattern COUNT = Pattern.compile("-?\\d{1,14}(?:[.,]\\d{1,20})?");
  private static final Pattern COMPACT = Pattern.compile("((?:19|20)\\d\\d)(\\d\\d)(\\d\\d)");
  private static final LocalDateTime SERIAL_ZERO = LocalDateTime.of(1899, 12, 30, 0, 0);

  /** Spreadsheets disagree about the days before March 1900. */
  private static final int SERIAL_MIN = 61;

  private static final int SERIAL_END = 2_958_466;

  /** Converts a text. Throws {@link CommandException} with the reason if it is not a date. */
  public String read(String text) {
    if (COUNT.matcher(text).matches()) {
      return ofNumber(text);
    }
    DateText date = DateText.parse(text);
    if (date == null) {
      throw new CommandException("is not a date such as 2026-01-31 or 2026-01-31T12:00:00Z");
    }
    LocalDate day = date.day(style, firstYear);
    if (day == null) {
      throw new CommandException(
          "is not a day of the calendar"
              + (date.isOrdered() ? "" : " in the order " + style.word()));
    }
    LocalDateTime local = day.atTime(date.time());
    return local.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
        + (date.fraction().isEmpty() ? "" : "." + date.fraction())
        + (date.offset().isEmpty() ? offset(local) : date.offset());
  }

  private String ofNumber(String text) {
    if (!style.isCount()) {
      Matcher compact = COMPACT.matcher(text);
      if (compact.matches()) {
        return read(compact.replaceFirst("$1-$2-$3"));
      }
      throw new CommandException("is a number: give --dates excel, unix or unix-ms");
    }
    var count = new BigDecimal(text.replace(',', '.'));
    if (style == DateStyle.EXCEL) {
      if (count.doubleValue() < SERIAL_MIN || count.doubleValue() >= SERIAL_END) {
        throw new CommandException("is not the number of a day from March 1900 to the year 9999");
      }
      BigDecimal seconds =
          count.multiply(BigDecimal.valueOf(86_400)).setScale(0, RoundingMode.HALF_UP);
      LocalDateTime local = SERIAL_ZERO.plusSeconds(seconds.longValue());
      return local.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME) + offset(local);
    }
    BigDecimal seconds = style == DateStyle.UNIX ? count : count.movePointLeft(3);
    BigDecimal nanos = seconds.remainder(BigDecimal.ONE).movePointRight(9).stripTrailingZeros();
    if (nanos.scale() > 0) {
      throw new CommandException("is finer than nanoseconds");
    }
    return Instant.ofEpochSecond(seconds.longValue(), nanos.longValue()).toString();
  }

  private String offset(LocalDateTime local) {
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
    if (offsets.size() != 1) {
      throw new CommandException(
          (offsets.isEmpty() ? "does not exist in " : "occurs twice in ")
              + zone
              + ", because the clocks change: add its offset, such as +01:00");
    }
    return offsets.getFirst().getId();
  }
}
