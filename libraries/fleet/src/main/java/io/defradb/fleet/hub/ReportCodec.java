package io.defradb.fleet.hub;

import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.signed.Fields;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes the reports of members. Both directions shorten their text and lists, visibly, and
 * decoding clamps their numbers.
 */
public final class ReportCodec {
  private static final int VERSION_LENGTH_MAX = 32;
  private static final int TEXT_LENGTH_MAX = 600;
  private static final int PROBLEMS_MAX = 8;
  private static final long AGE_SECONDS_MAX = Integer.MAX_VALUE;

  /** Stored reports can have this problem, which only repeats their account. */
  private static final String UNDELIVERED =
      "writes are withheld or lost; `defradb fleet status` on the member lists them";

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
        .put("A", encode(report.account()))
        .put("n", report.notes().isEmpty() ? null : truncate(report.notes()));
  }

  /**
   * Encodes the account as a byte string. Hubs pass reports on inside other records, and a nested
   * map would exceed the depth that they decode.
   */
  public static Bytes encode(MemberAccount account) {
    Fields fields = AccountCodec.encode(account);
    return fields.keys().isEmpty() ? Bytes.EMPTY : fields.encode();
  }

  /** Decodes an account. */
  public static MemberAccount decode(Bytes account) {
    return AccountCodec.decode(account.isEmpty() ? new Fields() : Fields.decode(account));
  }

  /** Decodes a report. */
  public static MemberReport decode(Fields fields) {
    List<String> problems = new ArrayList<>(fields.list("p", String.class));
    problems.remove(UNDELIVERED);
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
        truncate(problems),
        truncate(fields.list("n", String.class)),
        fields.has("A") ? decode(fields.bytes("A")) : MemberAccount.EMPTY);
  }

  private static List<String> truncate(List<String> sentences) {
    List<String> kept = sentences;
    if (sentences.size() > PROBLEMS_MAX) {
      kept = new ArrayList<>(sentences.subList(0, PROBLEMS_MAX - 1));
      kept.add(
          "and "
              + (sentences.size() - kept.size())
              + " more; `defradb fleet status` on the member lists them");
    }
    return kept.stream().map(text -> truncate(text, TEXT_LENGTH_MAX)).toList();
  }

  private static String truncate(String text, int max) {
    return text.codePointCount(0, text.length()) <= max
        ? text
        : text.substring(0, text.offsetByCodePoints(0, max - 1)) + "…";
  }
}
