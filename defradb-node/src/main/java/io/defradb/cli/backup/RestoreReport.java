package io.defradb.cli.backup;

import io.defradb.document.JsonWriter;
import io.defradb.text.ControlCharacters;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Collects what a restore tells the administrator at its end: what differs from the original, and
 * what to do next.
 */
final class RestoreReport {
  private static final int SHOWN_MAX = 20;

  private final Set<String> differences = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final List<String> steps = new ArrayList<>();

  void addDifference(String text) {
    differences.add(text);
  }

  void addWarning(String text) {
    warnings.add(text);
  }

  void addStep(String text) {
    steps.add(text);
  }

  /** Adds the report to an open object. */
  JsonWriter write(JsonWriter json) {
    differences.forEach(json.name("differences").beginArray()::string);
    warnings.forEach(json.endArray().name("warnings").beginArray()::string);
    return json.endArray();
  }

  /** Prints the report. {@code point} describes the state that was reached. */
  void print(PrintStream err, String point) {
    err.println("The node is restored to " + point + ".");
    if (!differences.isEmpty()) {
      err.println("Differences:");
      differences.stream()
          .limit(SHOWN_MAX)
          .forEach(it -> err.println("  - " + ControlCharacters.escape(it)));
    }
    if (differences.size() > SHOWN_MAX) {
      err.println("  - and " + (differences.size() - SHOWN_MAX) + " more, which the result lists");
    }
    warnings.forEach(it -> err.println("Warning: " + it));
    err.println("Next steps:");
    for (int i = 0; i < steps.size(); i++) {
      err.println("  " + (i + 1) + ". " + steps.get(i));
    }
  }
}
