package io.defradb.compare;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.compare.run.Finding;
import io.defradb.compare.run.Result;
import io.defradb.compare.run.Result.Status;
import io.defradb.compare.run.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * The results of one run, as text and as JSON.
 *
 * @param notes sentences about the hubs and collections that were not compared
 * @param hasSilentHub whether a hub has not responded. It may have documents that the tables lack
 * @param error why the run has failed as a whole; empty if it has not
 */
record Report(List<Result> results, List<String> notes, boolean hasSilentHub, String error) {

  static Report failed(String error) {
    return new Report(List.of(), List.of(), false, error);
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  Status status() {
    return results.stream()
        .map(Result::status)
        .max(Comparator.naturalOrder())
        .map(worst -> worst == Status.EQUAL && hasSilentHub ? Status.UNVERIFIED : worst)
        .orElse(Status.FAILED);
  }

  List<String> toLines() {
    List<String> lines = new ArrayList<>();
    for (Result result : results) {
      lines.add(
          "%s in %s, compared with %s: %s"
              .formatted(
                  result.collection(),
                  result.table(),
                  String.join(" and ", result.nodes()),
                  word(result.status())));
      addDetails(result, lines);
    }
    notes.forEach(note -> lines.add("Note: " + note));
    if (!error.isEmpty()) {
      lines.add("Error: " + error);
    }
    lines.add("Result: " + word(status()));
    return lines.stream().map(line -> line.replaceAll("\\p{Cc}", "?")).toList();
  }

  private static void addDetails(Result result, List<String> lines) {
    var counts = new StringJoiner(", ", "  ", "").setEmptyValue("");
    List<String> samples = new ArrayList<>();
    for (Verdict verdict : Verdict.values()) {
      long count = result.tally().count(verdict);
      if (count > 0 || (verdict.isDifference() && result.error().isEmpty())) {
        counts.add(count + " " + word(verdict));
      }
      for (Finding finding : result.tally().findings(verdict)) {
        samples.add("  %-12s %s  %s".formatted(word(verdict), finding.docId(), finding.reason()));
      }
    }
    if (counts.length() > 0) {
      lines.add(counts.toString());
    }
    lines.addAll(samples);
    if (result.resent() > 0) {
      lines.add("  The counts are those after a repair of " + result.resent() + " documents.");
    }
    result.notes().forEach(note -> lines.add("  Note: " + note));
    if (!result.error().isEmpty()) {
      lines.add("  Error: " + result.error());
    }
  }

  String toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("result", word(status()));
    ArrayNode tables = json.putArray("tables");
    for (Result result : results) {
      ObjectNode table = tables.addObject().put("collection", result.collection());
      result.nodes().forEach(table.put("table", result.table()).putArray("nodes")::add);
      ObjectNode counts = table.put("result", word(result.status())).putObject("counts");
      ArrayNode samples = table.put("resent", result.resent()).putArray("samples");
      for (Verdict verdict : Verdict.values()) {
        counts.put(word(verdict), result.tally().count(verdict));
        for (Finding finding : result.tally().findings(verdict)) {
          samples
              .addObject()
              .put("docID", finding.docId())
              .put("state", word(verdict))
              .put("reason", finding.reason());
        }
      }
      addRemarks(table, result.notes(), result.error());
    }
    addRemarks(json, notes, error);
    return json.toString();
  }

  private static void addRemarks(ObjectNode json, List<String> notes, String error) {
    notes.forEach(json.putArray("notes")::add);
    if (!error.isEmpty()) {
      json.put("error", error);
    }
  }
}
