package io.defradb.fleet.yaml;

import io.defradb.replication.FlowSettings.Pacing;
import io.defradb.text.Quotation;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the priority and the rate of a flow. */
final class PacingReader {
  private static final Map<String, Integer> PRIORITIES =
      Map.of("high", 10, "normal", 0, "low", -10);
  private static final Pattern RATE =
      Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?) ?(?:([kKMG])(i)?)?(B/s|bit/s|bps)");

  private PacingReader() {}

  static Pacing read(YamlValue flow) {
    return new Pacing(
        flow.has("priority") ? priority(flow.get("priority")) : 0,
        flow.has("rate") ? rate(flow.get("rate")) : 0);
  }

  private static int priority(YamlValue value) {
    Integer named = PRIORITIES.get(value.text());
    if (named == null && !value.text().matches("[+-]?\\d{1,9}")) {
      throw value.error(
          "a priority is high, normal, low or an integer, not " + Quotation.of(value.text()));
    }
    return named == null ? Integer.parseInt(value.text()) : named;
  }

  private static long rate(YamlValue value) {
    Matcher rate = RATE.matcher(value.text());
    if (rate.matches()) {
      int power =
          rate.group(2) == null ? 0 : "KMG".indexOf(rate.group(2).toUpperCase(Locale.ROOT)) + 1;
      double units =
          Double.parseDouble(rate.group(1)) * Math.pow(rate.group(3) == null ? 1000 : 1024, power);
      long bytes = Math.round(rate.group(4).equals("B/s") ? units : units / Byte.SIZE);
      if (bytes > 0) {
        return bytes;
      }
    }
    throw value.error(
        "a rate is above 0 and has a unit, such as 64KB/s or 2Mbit/s, not "
            + Quotation.of(value.text()));
  }
}
