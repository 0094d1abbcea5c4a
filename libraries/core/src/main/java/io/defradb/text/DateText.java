package io.defradb.text;

/**
 * Writes parts of dates and times in English. The formatters of Java would first load locale data,
 * which slows a start.
 */
public final class DateText {
  private static final String MONTHS = "JanFebMarAprMayJunJulAugSepOctNovDec";

  private DateText() {}

  /** Returns the three letters of a month from 1 to 12. */
  public static String month(int month) {
    return MONTHS.substring(3 * (month - 1), 3 * month);
  }

  /** Returns a number from 0 to 99 as two characters, of which the first may be the filler. */
  public static String twoPlaces(int number, char filler) {
    return number < 10 ? String.valueOf(filler) + number : Integer.toString(number);
  }

  /** Returns a time of the day as {@code 15:04:05}. */
  public static String clock(int hour, int minute, int second) {
    return twoPlaces(hour, '0') + ":" + twoPlaces(minute, '0') + ":" + twoPlaces(second, '0');
  }
}
