package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.text.ControlCharacters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Stream;

/**
 * Formats the status of a fleet for a terminal. Members report text that is not trusted, so every
 * cell is escaped and limited in length.
 */
final class FleetTable {
  static final List<String> STATES =
      List.of("ok", "unknown", "lagging", "failing", "silent", "cloned", "revoked");
  private static final List<String> HEADS =
      List.of(
          "NAME ROLE STATE CONTACT HUB VERSION DESCRIPTION BACKLOG AGE WITHHELD LOST FREE REJECTED"
              .concat(" SENT RECEIVED LABELS")
              .split(" "));
  private static final int VERSION_LENGTH_MAX = 24;
  private static final int PROBLEM_LENGTH_MAX = 1_200;
  private static final String NONE = "-";

  private FleetTable() {}

  /**
   * Returns a summary of the whole fleet, a row for each of {@code members}, and their problems and
   * notes.
   */
  static List<String> lines(JsonNode status, List<JsonNode> members) {
    if (status.path("name").asText().isEmpty()) {
      return joining(status);
    }
    Instant now = Instant.parse(status.path("time").asText());
    List<List<String>> rows = new ArrayList<>(List.of(HEADS));
    members.forEach(member -> rows.add(row(member, now)));
    List<String> lines = new ArrayList<>(List.of(summary(status), ""));
    lines.addAll(aligned(rows));
    List<String> problems = members.stream().flatMap(member -> problems(member).stream()).toList();
    if (!problems.isEmpty()) {
      lines.add("");
      lines.addAll(problems);
    }
    List<String> links = ManualLinks.lines(members.stream().flatMap(FleetTable::labels));
    if (!links.isEmpty()) {
      lines.add("");
      lines.addAll(links);
    }
    return lines;
  }

  /** Returns the state of a member unless it is {@code ok}, and the causes in its account. */
  private static Stream<String> labels(JsonNode member) {
    JsonNode account = member.at("/report/account");
    return Stream.of(
            List.of(member.path("state").asText()),
            account.findValuesAsText("reason"),
            account.findValuesAsText("cause"))
        .flatMap(List::stream)
        .filter(label -> !label.equals("ok"));
  }

  /** Returns the status of a node that has no description yet, with the reasons. */
  private static List<String> joining(JsonNode status) {
    List<String> lines = new ArrayList<>(List.of("This node has not joined its fleet yet."));
    for (JsonNode problem : status.at("/members/0/report/problems")) {
      lines.add(ControlCharacters.escape(shortened(problem.asText(), PROBLEM_LENGTH_MAX)));
    }
    return lines;
  }

  private static String summary(JsonNode status) {
    List<String> states = new ArrayList<>();
    status.path("members").forEach(member -> states.add(member.path("state").asText()));
    var counts = new StringJoiner(", ");
    for (String state : STATES) {
      if (states.contains(state)) {
        counts.add(Collections.frequency(states, state) + " " + state);
      }
    }
    return ControlCharacters.escape(
        String.format(
            Locale.ROOT,
            "Fleet %s, description %d, seen from %s%s: %s; rejected connections: %d",
            status.path("name").asText(),
            status.path("description").asLong(),
            status.path("self").asText(),
            status.path("hasKey").asBoolean() ? " (has the key)" : "",
            counts,
            status.path("rejectedConnections").asLong()));
  }

  private static List<String> row(JsonNode member, Instant now) {
    JsonNode report = member.path("report");
    JsonNode contact = member.path("lastContact");
    var labels = new StringJoiner(",");
    member
        .path("labels")
        .properties()
        .forEach(label -> labels.add(label.getKey() + "=" + label.getValue().asText()));
    return List.of(
            member.path("name").asText(),
            member.path("role").asText(),
            member.path("state").asText(),
            contact.isTextual()
                ? age(Duration.between(Instant.parse(contact.asText()), now).toSeconds())
                : report.isObject() ? "" : "never", // a device does not record its own last contact
            member.path("hub").asText(),
            shortened(report.path("version").asText(), VERSION_LENGTH_MAX),
            report.path("description").asText(),
            report.path("backlog").asText(),
            report.path("backlog").asLong() > 0
                ? age(report.path("backlogAgeSeconds").asLong())
                : "",
            undelivered(report, "withheld"),
            undelivered(report, "lost"),
            bytes(report.path("freeDiskBytes")),
            report.path("rejectedCommits").asText(),
            bytes(report.path("sentBytes")),
            bytes(report.path("receivedBytes")),
            labels.toString())
        .stream()
        .map(cell -> cell.isEmpty() ? NONE : ControlCharacters.escape(cell))
        .toList();
  }

  /** Returns a count of the member's account, or a question mark if it has reported none. */
  private static String undelivered(JsonNode report, String state) {
    return report.isObject() ? report.path("account").path(state).asText("?") : "";
  }

  private static List<String> problems(JsonNode member) {
    List<String> problems = new ArrayList<>();
    String error = member.path("report").path("descriptionError").asText();
    if (!error.isEmpty()) {
      problems.add("cannot apply the description: " + error);
    }
    member.path("report").path("problems").forEach(problem -> problems.add(problem.asText()));
    member.path("findings").forEach(finding -> problems.add(finding.asText()));
    member.path("report").path("notes").forEach(note -> problems.add("note: " + note.asText()));
    return problems.stream()
        .map(text -> member.path("name").asText() + ": " + shortened(text, PROBLEM_LENGTH_MAX))
        .map(ControlCharacters::escape)
        .toList();
  }

  private static List<String> aligned(List<List<String>> rows) {
    int[] widths = new int[HEADS.size()];
    for (List<String> row : rows) {
      for (int column = 0; column < widths.length; column++) {
        widths[column] = Math.max(widths[column], row.get(column).length());
      }
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      var line = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        String cell = row.get(column);
        line.append(cell).append(" ".repeat(widths[column] - cell.length() + 2));
      }
      lines.add(line.toString().stripTrailing());
    }
    return lines;
  }

  private static String shortened(String text, int lengthMax) {
    return text.codePointCount(0, text.length()) <= lengthMax
        ? text
        : text.substring(0, text.offsetByCodePoints(0, lengthMax - 3)) + "...";
  }

  private static String age(long seconds) {
    if (seconds < 120) {
      return Math.max(0, seconds) + "s";
    }
    if (seconds < 2 * 3_600) {
      return seconds / 60 + "m";
    }
    return seconds < 2 * 86_400 ? seconds / 3_600 + "h" : seconds / 86_400 + "d";
  }

  private static String bytes(JsonNode count) {
    if (!count.isNumber()) {
      return "";
    }
    double value = count.asDouble();
    int unit = -1;
    while (value >= 999.95) {
      value /= 1_000;
      unit++;
    }
    return unit < 0
        ? count.asText() + "B"
        : String.format(Locale.ROOT, "%.1f%cB", value, "kMGTPE".charAt(unit));
  }
}
