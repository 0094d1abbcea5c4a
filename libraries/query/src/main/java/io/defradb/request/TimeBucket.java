package io.defradb.request;

import io.defradb.document.DateTimes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.DateTimeException;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Map;

/**
 * Divides time into periods of a zone's calendar, by which a query groups.
 *
 * @param size the number of units in a period
 */
public record TimeBucket(Unit unit, int size, ZoneId zone) {
  /** The units. Weeks begin on Monday. */
  public enum Unit {
    SECOND(60),
    MINUTE(60),
    HOUR(24),
    DAY(1),
    WEEK(1),
    MONTH(12),
    YEAR(1);

    /** A size must divide this number, so that the periods fill the next larger unit. */
    private final int cycle;

    Unit(int cycle) {
      this.cycle = cycle;
    }
  }

  /** Validates the argument of a request, or throws INVALID_REQUEST. */
  public static TimeBucket of(Unit unit, long size, String zone) {
    if (size < 1 || unit.cycle % size != 0) {
      String rule = unit.cycle == 1 ? "be 1" : "divide " + unit.cycle;
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "the size of a bucket with this unit must " + rule,
          "Unit",
          unit,
          "Size",
          size);
    }
    try {
      return new TimeBucket(unit, (int) size, ZoneId.of(zone));
    } catch (DateTimeException unknown) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "unknown time zone: use a name such as Europe/Berlin, or an offset such as +05:30",
          Map.of("TimeZone", zone),
          unknown);
    }
  }

  /** Creates the error for a bucket that applies to no field. */
  public static DefraException withoutTime() {
    return new DefraException(
        ErrorCode.INVALID_REQUEST, "bucket needs a DateTime field in groupBy");
  }

  /**
   * Returns the start of the period of a time. An hour that the clock repeats is a period of its
   * own.
   */
  public Instant start(Instant time) {
    ZonedDateTime local = time.atZone(zone);
    LocalDate day = local.toLocalDate();
    ZonedDateTime start =
        switch (unit) {
          case SECOND -> local.withNano(0).withSecond(floor(local.getSecond()));
          case MINUTE -> local.truncatedTo(ChronoUnit.MINUTES).withMinute(floor(local.getMinute()));
          case HOUR ->
              size == 1
                  ? local.truncatedTo(ChronoUnit.HOURS)
                  : day.atTime(floor(local.getHour()), 0).atZone(zone);
          case DAY -> day.atStartOfDay(zone);
          case WEEK -> day.with(DayOfWeek.MONDAY).atStartOfDay(zone);
          case MONTH ->
              LocalDate.of(day.getYear(), floor(day.getMonthValue() - 1) + 1, 1).atStartOfDay(zone);
          case YEAR -> day.withDayOfYear(1).atStartOfDay(zone);
        };
    return start.toInstant();
  }

  private int floor(int number) {
    return number - number % size;
  }

  /**
   * Formats a start with the zone's offset, or in UTC for an offset that RFC 3339 cannot express.
   */
  public String format(Instant start) {
    OffsetDateTime local = start.atZone(zone).toOffsetDateTime();
    return DateTimes.format(local.getOffset().getTotalSeconds() % 60 == 0 ? local : start);
  }
}
