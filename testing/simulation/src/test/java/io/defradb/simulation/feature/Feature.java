package io.defradb.simulation.feature;

import io.defradb.simulation.judge.Verdict;

/**
 * A feature of the product or a fault that a run can include. Each has an entry in {@code Catalog}.
 * It counts as having taken effect when it has added a note to the trace.
 */
public interface Feature {
  /** Changes the setup before the first node starts. */
  default void prepare() {}

  /** Acts once after the first nodes have started. */
  default void begin() {}

  /** Does something at a step of the run. The catalog has the frequency. */
  default void act() {}

  /** Is called after each step, and while the world settles. Throws a {@code Violation}. */
  default void observe() {}

  /** Adds what is wrong after all faults have ended. It is called until nothing is wrong. */
  default void judge(Verdict verdict) {}

  /** Acts once more when the world has settled. The world is then judged again. */
  default void finish() {}

  /** Releases resources after the run, even after a failure. */
  default void close() {}
}
