package io.defradb.simulation;

import java.util.Arrays;
import java.util.List;
import java.util.Set;

/** Counts for each pair of features the runs in which both have taken effect. */
final class Meetings {
  private static final Catalog[] ALL = Catalog.values();

  private final int[][] counts = new int[ALL.length][ALL.length];
  private int runs;

  void add(Set<Catalog> effective) {
    runs++;
    effective.forEach(one -> effective.forEach(other -> counts[one.ordinal()][other.ordinal()]++));
  }

  int runs() {
    return runs;
  }

  /** Returns the features that have taken effect in no run. */
  List<Catalog> unseen() {
    return Arrays.stream(ALL).filter(each -> count(each, each) == 0).toList();
  }

  private int count(Catalog one, Catalog other) {
    return counts[one.ordinal()][other.ordinal()];
  }

  /** Returns a triangular table. Its diagonal has the runs of each single feature. */
  @Override
  public String toString() {
    String cell = "%" + (Math.max(2, Integer.toString(runs).length()) + 1) + "d";
    var table = new StringBuilder("Runs in which two features met, of " + runs + ":\n");
    table.append(" ".repeat(22));
    Arrays.stream(ALL).forEach(column -> table.append(cell.formatted(column.ordinal() + 1)));
    for (Catalog row : ALL) {
      table.append("\n%2d %-19s".formatted(row.ordinal() + 1, row));
      Arrays.stream(ALL, 0, row.ordinal() + 1)
          .forEach(column -> table.append(cell.formatted(count(row, column))));
    }
    return table.toString();
  }
}
