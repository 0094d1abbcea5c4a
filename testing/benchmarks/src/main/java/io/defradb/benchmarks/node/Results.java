package io.defradb.benchmarks.node;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Collects the results of all benchmark cases for one or two database nodes, and formats them as a
 * Markdown table.
 */
final class Results {
  private static final String NONE = "";

  private final int nodes;
  private final Map<String, List<List<Figure>>> figures = new HashMap<>();

  Results(int nodes) {
    this.nodes = nodes;
  }

  void put(String name, int column, Figure figure) {
    List<List<Figure>> columns = figures.computeIfAbsent(name, it -> new ArrayList<>());
    while (columns.size() < nodes) {
      columns.add(new ArrayList<>());
    }
    columns.get(column).add(figure);
  }

  /** Returns the figures as a Markdown table. */
  String table() {
    StringBuilder table = new StringBuilder();
    table.append(
        nodes == 1
            ? "| case | unit | node | CPU us |\n|---|---|---|---|\n"
            : "| case | unit | node | other | gain | CPU us | other CPU us | CPU gain | must | goal"
                + " |\n"
                + "|---|---|---|---|---|---|---|---|---|---|\n");
    Case.ALL.stream()
        .filter(it -> figures.containsKey(it.name()))
        .forEach(it -> table.append(line(it)).append('\n'));
    return table.toString();
  }

  /** Returns a row of the table. */
  String line(Case it) {
    List<List<Figure>> columns = figures.get(it.name());
    if (columns == null) {
      return NONE;
    }
    Figure tested = Figure.median(columns.get(0));
    if (nodes == 1) {
      return row(it.name(), it.unit(), number(tested.value()), number(tested.cpuMicros()));
    }
    Figure reference = Figure.median(columns.get(1));
    double gain = it.gain(tested.value(), reference.value());
    double cpuGain = reference.cpuMicros() / tested.cpuMicros();
    return row(
        it.name(),
        it.unit(),
        number(tested.value()),
        number(reference.value()),
        number(gain),
        number(tested.cpuMicros()),
        number(reference.cpuMicros()),
        number(cpuGain),
        verdict(it.must(), gain, cpuGain),
        verdict(it.goal(), gain, cpuGain));
  }

  /** Returns the verdict by the value, or by CPU time if the machine was busy. */
  private static String verdict(double goal, double gain, double cpuGain) {
    if (goal == 0 || Double.isNaN(gain)) {
      return NONE;
    }
    String held = gain >= goal ? "yes" : cpuGain >= goal ? "by CPU" : "NO";
    return held + " (" + number(goal) + "x)";
  }

  private static String row(String... cells) {
    return "| " + String.join(" | ", cells) + " |";
  }

  /** Formats a number with three significant digits. */
  private static String number(double value) {
    if (!Double.isFinite(value)) {
      return NONE;
    }
    int digits = value >= 100 || value == Math.rint(value) ? 0 : value >= 10 ? 1 : 2;
    return String.format(Locale.ROOT, "%,." + digits + "f", value);
  }
}
