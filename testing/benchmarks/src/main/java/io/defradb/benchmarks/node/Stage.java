package io.defradb.benchmarks.node;

import java.io.IOException;
import java.util.List;

/**
 * A step of the node benchmark suite: one workload that yields the results of one or more benchmark
 * cases. It runs on each of the compared database nodes in turn.
 *
 * @param isRepeated whether it is measured in every round; false if it starts with an empty store
 */
record Stage(List<String> cases, boolean isRepeated, Work work) {

  interface Work {
    void measure(Target target, Sink out) throws IOException;
  }

  interface Sink {
    void put(String name, Figure figure);
  }

  /** Creates a stage that measures one case in every round. */
  static Stage of(String name, Measure measure) {
    return new Stage(List.of(name), true, (target, out) -> out.put(name, measure.on(target)));
  }

  interface Measure {
    Figure on(Target target) throws IOException;
  }
}
