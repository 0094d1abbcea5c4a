package io.defradb.benchmarks.node;

import java.util.Comparator;
import java.util.List;

/**
 * One measured result of a benchmark case: its value, and the CPU time that the database node used
 * per operation.
 *
 * @param value in the unit of its case
 * @param cpuMicros CPU time of the node per operation, NaN = not applicable
 */
record Figure(double value, double cpuMicros) {
  static Figure of(double value) {
    return new Figure(value, Double.NaN);
  }

  /** Returns the median value with the median CPU time. Empty input gives NaN. */
  static Figure median(List<Figure> figures) {
    if (figures.isEmpty()) {
      return of(Double.NaN);
    }
    return new Figure(
        middle(figures.stream().map(Figure::value).toList()),
        middle(figures.stream().map(Figure::cpuMicros).toList()));
  }

  private static double middle(List<Double> values) {
    List<Double> sorted = values.stream().sorted(Comparator.naturalOrder()).toList();
    return sorted.get(sorted.size() / 2);
  }
}
