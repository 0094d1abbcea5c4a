package io.defradb.benchmarks.node;

import io.defradb.benchmarks.node.Target.Store;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A benchmark that measures a database node's memory while documents are repeatedly created and
 * deleted. Memory should not grow over hours. {@code --warmup} and {@code --seconds} set the
 * duration.
 */
final class Churning {
  private static final String COLLECTION = "Churned";
  private static final int BATCH = 100;
  private static final int BATCHES = 50;

  private Churning() {}

  static List<Stage> stages() {
    return List.of(
        new Stage(
            List.of("memory.churn_first", "memory.churn_last", "memory.churn_peak"),
            false,
            Churning::measure));
  }

  /** Reports the maximum of the warm-up, of the last tenth of the time, and of the whole time. */
  private static void measure(Target target, Stage.Sink out) throws IOException {
    target.erase(Store.WRITTEN);
    NodeProcess node = target.node(Store.WRITTEN);
    Target.define(node, COLLECTION, People.sdl(COLLECTION));
    double warmup = target.settings().warmup();
    double seconds = target.settings().seconds();
    long number = churn(node, 0, warmup);
    out.put("memory.churn_first", Figure.of(node.statusMegabytes("VmRSS")));
    number = churn(node, number, seconds * 0.9);
    double last = 0;
    long end = System.nanoTime() + (long) (seconds * 0.1 * 1e9);
    do {
      number = churn(node, number, 0);
      last = Math.max(last, node.statusMegabytes("VmRSS"));
    } while (System.nanoTime() < end);
    out.put("memory.churn_last", Figure.of(last));
    out.put("memory.churn_peak", Figure.of(node.statusMegabytes("VmHWM")));
  }

  /** Runs at least one round. Returns the number of the next document. */
  private static long churn(NodeProcess node, long first, double seconds) throws IOException {
    long end = System.nanoTime() + (long) (seconds * 1e9);
    long number = first;
    try (HttpConnection connection = node.connect()) {
      do {
        for (int i = 0; i < BATCHES; i++) {
          String documents =
              LongStream.range(number, number + BATCH)
                  .mapToObj(People::input)
                  .collect(Collectors.joining(", "));
          connection.graphql(
              "mutation { create_" + COLLECTION + "(input: [" + documents + "]) { _docID } }");
          number += BATCH;
        }
        connection.graphql("mutation { delete_" + COLLECTION + " { _docID } }");
      } while (System.nanoTime() < end);
    }
    return number;
  }
}
