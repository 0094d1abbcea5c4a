package io.defradb.simulation.world;

/** Reports that the product has broken a promise. */
public final class Violation extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final String rule;

  /**
   * Creates a violation.
   *
   * @param rule what has gone wrong, without names or numbers, so that runs can be compared
   */
  public Violation(String rule, String detail) {
    super(rule + ": " + detail);
    this.rule = rule;
  }

  public String rule() {
    return rule;
  }
}
