package io.defradb.cli.migrate;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects and prints the final report of {@code defradb migrate}: the documents that differ
 * between the old and the new node, with reasons, and the steps left for the user.
 */
final class Findings {
  private static final int EXAMPLES_MAX = 10;

  private final Map<String, Group> differences = new LinkedHashMap<>();
  private final List<String> notes = new ArrayList<>();

  private static final class Group {
    private final List<String> examples = new ArrayList<>();
    private long count;
  }

  /** Records a document or another named item that differs on the new node. */
  void differs(String collection, String docId, String reason) {
    Group group = differences.computeIfAbsent(collection + ": " + reason, key -> new Group());
    group.count++;
    if (group.examples.size() < EXAMPLES_MAX) {
      group.examples.add(docId);
    }
  }

  /** Records a step that the user must perform. */
  void note(String text) {
    notes.add(text);
  }

  boolean isAllEqual() {
    return differences.isEmpty();
  }

  boolean hasSteps() {
    return !notes.isEmpty();
  }

  void print(PrintStream out) {
    if (!differences.isEmpty()) {
      out.println("Differences on the new node:");
      differences.forEach((reason, group) -> {
        out.println("  " + reason + " (" + group.count + ")");
        group.examples.forEach(example -> out.println("    " + example));
        if (group.count > group.examples.size()) {
          out.println("    …");
        }
      });
    }
    if (!notes.isEmpty()) {
      out.println("Steps left for you:");
      notes.forEach(note -> out.println("  " + note));
    }
  }
}
