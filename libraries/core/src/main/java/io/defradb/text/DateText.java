package io.defradb.text;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A date with an optional time, as people and spreadsheets write it. The order of day and month is
 * still open if the date consists of numbers and does not begin with its year.
 *
 * @param first the first number; the year if {@code isOrdered}
 * @param second the second number; the month if {@code isOrdered}
 * @param third the third number; the day if {@code isOrdered}
 * @param hasCentury false if the year has two digits
 * @param fraction digits after the seconds; empty = none
 * @param offset {@code Z} or {@code +01:00}; empty = the text has no time zone
 */
public record DateText(
    int first,
    int second,
    int third,
    boolean isOrdered,
    boolean hasCentury,
    LocalTime time,
    String fraction,
    String offset) {

  private static final int LENGTH_MAX = 80;
  private static final Pattern YEAR_FIRST = Pattern.compile("(\\d{4})([-/.])(\\d\\d?)\\2(\\d\\d?)");
  private static final Pattern YEAR_LAST =
      Pattern.compile("(\\d\\d?)([-/.]) ?(\\d\\d?)\\2 ?(\\d{4}|\\d\\d)");
  private static final String WEEKDAY = "(?i)(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?";
  private static final Pattern DAY_AND_NAME =
      Pattern.compile(WEEKDAY + "(\\d\\d?)\\.?[ -]([a-z]{3,9})\\.?[ -](\\d{4}|\\d\\d)");
  private static final Pattern NAME_AND_DAY =
      Pattern.compile(WEEKDAY + "([a-z]{3,9})\\.? (\\d\\d?),? (\\d{4})");
  private static final Pattern TIME =
      Pattern.compile(
          "(?i)(?:T|,? +)(\\d\\d?):(\\d\\d)(?::(\\d\\d)(?:[.,](\\d+))?)?(?:[ \u202f]?([AP])M)?"
              + " ?(?:(Z|UTC|GMT)|([-+]\\d\\d)(?::?(\\d\\d))?)?");

  /** Parses a text, and returns {@code null} if it has none of the known forms. */
  public static @Nullable DateText parse(String text) {
    if (text.length() > LENGTH_MAX) {
      return null;
    }
    Matcher date = YEAR_FIRST.matcher(text);
    if (date.lookingAt()) {
      return of(number(date, 1), number(date, 3), number(date, 4), true, true, rest(text, date));
    }
    if (date.reset().usePattern(YEAR_LAST).lookingAt()) {
      boolean hasCentury = date.group(4).length() == 4;
      boolean isVersion = !hasCentury && date.group(2).equals(".") && date.end() < 8; // 1.2.10
      return isVersion
          ? null
          : of(
              number(date, 1),
              number(date, 3),
              number(date, 4),
              false,
              hasCentury,
              rest(text, date));
    }
    if (date.reset().usePattern(DAY_AND_NAME).lookingAt()) {
      boolean hasCentury = date.group(3).length() == 4;
      return of(
          number(date, 3),
          month(date.group(2)),
          number(date, 1),
          true,
          hasCentury,
          rest(text, date));
    }
    return date.reset().usePattern(NAME_AND_DAY).lookingAt()
        ? of(number(date, 3), month(date.group(1)), number(date, 2), true, true, rest(text, date))
        : null;
  }

  private static @Nullable DateText of(
      int first, int second, int third, boolean isOrdered, boolean hasCentury, String rest) {
    if (isOrdered && second == 0) { // the name of the month is not English
      return null;
    }
    if (rest.isEmpty()) {
      return new DateText(first, second, third, isOrdered, hasCentury, LocalTime.MIDNIGHT, "", "");
    }
    Matcher time = TIME.matcher(rest);
    if (!time.matches()) {
      return null;
    }
    int hour = number(time, 1);
    if (time.group(5) != null) {
      if (hour < 1 || hour > 12) {
        return null;
      }
      hour = hour % 12 + (time.group(5).equalsIgnoreCase("P") ? 12 : 0);
    }
    if (hour > 23 || number(time, 2) > 59 || number(time, 3) > 59) {
      return null;
    }
    String offset = time.group(6) == null ? "" : "Z";
    if (time.group(7) != null) {
      offset = time.group(7) + ":" + (time.group(8) == null ? "00" : time.group(8));
    }
    return new DateText(
        first,
        second,
        third,
        isOrdered,
        hasCentury,
        LocalTime.of(hour, number(time, 2), number(time, 3)),
        time.group(4) == null ? "" : time.group(4),
        offset);
  }

  /**
   * Returns the day, or {@code null} if the calendar has no such day.
   *
   * @param order {@code DMY}, {@code MDY} or {@code YMD}; ignored if the text has its own
   * @param firstYear the first of the hundred years that a year of two digits can mean
   */
  public @Nullable LocalDate day(DateStyle order, int firstYear) {
    boolean isYearFirst = isOrdered || order == DateStyle.YMD;
    int year = isYearFirst ? first : third;
    if (!hasCentury) {
      year = firstYear + Math.floorMod(year - firstYear, 100);
    }
    try {
      if (isYearFirst) {
        return LocalDate.of(year, second, third);
      }
      return order == DateStyle.MDY
          ? LocalDate.of(year, first, second)
          : LocalDate.of(year, second, first);
    } catch (DateTimeException noSuchDay) {
      return null;
    }
  }

  private static String rest(String text, Matcher date) {
    return text.substring(date.end());
  }

  private static int number(Matcher parts, int group) {
    return parts.group(group) == null ? 0 : Integer.parseInt(parts.group(group));
  }

  /** Returns the number of an English month or its abbreviation; 0 = unknown. */
  private static int month(String name) {
    for (Month month : Month.values()) {
      if (month.name().startsWith(name.toUpperCase(Locale.ROOT))) {
        return month.getValue();
      }
    }
    return 0;
  }
}
