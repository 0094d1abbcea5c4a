package io.defradb.fleet;

import io.defradb.api.PublicApi;
import java.util.List;
import java.util.stream.Stream;

/**
 * The changes that lead from a fleet's description to the next description.
 *
 * @param fleet the name of the fleet
 * @param number the number of the description after the changes
 * @param steps a sentence for each change, in order; empty if the file changes nothing
 * @param strandings up to 100 members whose undelivered writes the changes can strand
 * @param warnings a sentence for each risk of the description, also if the file changes nothing
 */
@PublicApi
public record Plan(
    String fleet,
    long number,
    List<String> steps,
    List<Stranding> strandings,
    List<String> warnings) {
  /** Copies the lists. */
  public Plan {
    steps = List.copyOf(steps);
    strandings = List.copyOf(strandings);
    warnings = List.copyOf(warnings);
  }

  /** Returns the same plan with what it strands. */
  public Plan with(List<Stranding> found) {
    return new Plan(fleet, number, steps, found, warnings);
  }

  /** Returns the same plan with further warnings. */
  public Plan withWarnings(List<String> further) {
    return new Plan(
        fleet,
        number,
        steps,
        strandings,
        Stream.concat(warnings.stream(), further.stream()).toList());
  }
}
