package io.defradb.fleet.hub;

import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Fields;
import java.time.Duration;
import java.util.List;

/** Encodes the reports of members. Decoding truncates their text and clamps their numbers. */
public final class ReportCodec {
  private static final int VERSION_LENGTH_MAX = 32;
  private static final int TEXT_LENGTH_MAX = 600;
  private static final int PROBLEMS_MAX = 4;
  private static final long AGE_SECONDS_MAX = Integer.MAX_VALUE;

  private ReportCodec() {}

  /** Encodes a report, with short keys because devices send it periodically. */
  public static Fields encode(MemberReport report) {
    return new Fields()
        .put("v", report.version())
        .put("d", report.description())
        .put("e", truncate(report.descriptionError(), TEXT_LENGTH_MAX))
        .put("b", report.backlog())
        .put("a", report.backlogAge().getSeconds())
        .put("f", report.freeDiskBytes())
        .put("x", report.rejectedCommits())
        .put("s", report.sentBytes())
        .put("r", report.receivedBytes())
        .put("p", truncate(report.problems()))
        .put("n", report.notes().isEmpty() ? null : truncate(report.notes()));
  }

  /** Decodes a report. */
  public static MemberReport decode(Fields fields) {
    return new MemberReport(
        truncate(fields.text("v"), VERSION_LENGTH_MAX),
        Math.max(0, fields.number("d")),
        truncate(fields.text("e"), TEXT_LENGTH_MAX),
        Math.max(0, fields.number("b")),
        Duration.ofSeconds(Math.max(0, Math.min(fields.number("a"), AGE_SECONDS_MAX))),
        Math.max(-1, fields.number("f")),
        Math.max(0, fields.number("x")),
        Math.max(0, fields.number("s")),
        Math.max(0, fields.number("r")),
        truncate(fields.list("p", String.class)),
        truncate(fields.list("n", String.class)));
  }

  private static List<String> truncate(List<String> problems) {
    return problems.stream()
        .limit(PROBLEMS_MAX)
        .map(text -> truncate(text, TEXT_LENGTH_MAX))
        .toList();
  }

  private static String truncate(String text, int max) {
    return text.codePointCount(0, text.length()) <= max
        ? text
        : text.substring(0, text.offsetByCodePoints(0, max - 1)) + "…";
  }
}
