package io.defradb.fleet;

import java.util.List;

/**
 * The changes that lead from a fleet's description to the next description.
 *
 * @param fleet the name of the fleet
 * @param number the number of the description after the changes
 * @param steps a sentence for each change, in order; empty if the file changes nothing
 */
public record Plan(String fleet, long number, List<String> steps) {
  /** Copies the list. */
  public Plan {
    steps = List.copyOf(steps);
  }
}
