package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.text.ControlCharacters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Formats the result of a check of a fleet for a terminal. Members report text that is not trusted,
 * so every line is escaped and limited in length.
 */
final class FleetCheckText {
  private static final int LINE_LENGTH_MAX = 600;

  private FleetCheckText() {}

  /** Returns a line for each comparison, with its findings below it, and a summary. */
  static List<String> lines(JsonNode check) {
    List<String> lines = new ArrayList<>();
    Map<String, Integer> results = new TreeMap<>();
    for (JsonNode comparison : check.path("comparisons")) {
      results.merge(comparison.path("result").asText(), 1, Integer::sum);
      lines.add(heading(comparison));
      comparison.path("findings").forEach(finding -> lines.add("  " + finding(finding)));
      long unlisted = total(comparison) - comparison.path("findings").size();
      if (unlisted > 0 && comparison.path("findings").isEmpty()) {
        // A hub of another group gets no DocIDs, and neither do the last members of a long result.
        lines.add(
            "  to list them, check only this member at "
                + comparison.path("hub").asText()
                + ", with a --limit above 0");
      } else if (unlisted > 0) {
        lines.add("  and " + unlisted + " more; --limit lists them");
      }
      for (JsonNode part : comparison.path("unverified")) {
        boolean isExtent = part.path("cause").asText().equals("expired_markers");
        lines.add((isExtent ? "  extent: " : "  not verified: ") + part.path("detail").asText());
      }
    }
    for (JsonNode hub : check.path("absentHubs")) {
      lines.add("Warning: " + hub.asText() + " has not joined or is revoked, so it keeps no copy.");
    }
    lines.addAll(ManualLinks.lines(labels(check)));
    lines.add(summary(check, results));
    return lines.stream()
        .map(line ->
            line.length() > LINE_LENGTH_MAX ? line.substring(0, LINE_LENGTH_MAX) + "..." : line)
        .map(ControlCharacters::escape)
        .toList();
  }

  /** Returns the kinds of the listed differences, and the causes of what is not verified. */
  private static Stream<String> labels(JsonNode check) {
    return Stream.of("kind", "cause").flatMap(name -> check.findValuesAsText(name).stream());
  }

  private static String heading(JsonNode comparison) {
    String hub = comparison.path("hub").asText();
    var parts = new StringJoiner(", ", " (", ")").setEmptyValue("");
    if (comparison.path("documents").asLong() > 0) {
      parts.add("documents: " + comparison.path("documents").asLong());
    }
    counts(comparison).forEach(parts::add);
    return comparison.path("member").asText()
        + (hub.isEmpty() ? "" : " and " + hub)
        + ", "
        + comparison.path("collection").asText()
        + ": "
        + comparison.path("result").asText()
        + parts;
  }

  private static List<String> counts(JsonNode summary) {
    List<String> counts = new ArrayList<>();
    for (Map.Entry<String, JsonNode> count : summary.path("counts").properties()) {
      if (count.getValue().asLong() > 0) {
        counts.add(count.getKey() + ": " + count.getValue().asLong());
      }
    }
    if (summary.path("repaired").asLong() > 0) {
      counts.add("repaired: " + summary.path("repaired").asLong());
    }
    return counts;
  }

  private static long total(JsonNode comparison) {
    long total = 0;
    for (JsonNode count : comparison.path("counts")) {
      total += count.asLong();
    }
    return total;
  }

  private static String finding(JsonNode finding) {
    var nodes = new StringJoiner(" and ");
    finding.path("at").forEach(name -> nodes.add(name.asText()));
    String docId = finding.path("docId").asText();
    String detail = finding.path("detail").asText();
    return (docId.isEmpty() ? "the collection's own commits" : docId)
        + "  "
        + finding.path("kind").asText()
        + " at "
        + nodes
        + (detail.isEmpty() ? "" : ": " + detail);
  }

  private static String summary(JsonNode check, Map<String, Integer> results) {
    if (results.isEmpty()) {
      return "Nothing was compared: no selected member has a flow with another member.";
    }
    var comparisons = new StringJoiner(", ");
    results.forEach((result, count) -> comparisons.add(count + " " + result));
    List<String> counts = counts(check);
    return "Comparisons: "
        + comparisons
        + "."
        + (counts.isEmpty() ? "" : " Documents " + String.join(", ", counts) + ".");
  }
}
