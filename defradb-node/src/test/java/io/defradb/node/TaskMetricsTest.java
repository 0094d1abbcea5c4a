package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.node.testing.TestNodes;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TaskMetricsTest {
  @Test
  void givenANode_whenItIsScraped_thenTasksOfDatabaseServerAndPeersHaveASeries(@TempDir Path root)
      throws Exception {
    try (DefraNode node = DefraNode.start(TestNodes.networked(root, List.of()))) {
      assertThat(TestNodes.sendRequest(node, "GET", "/metrics", "").body())
          .contains(
              "defradb_task_failures_total{task=\"Removing expired images\"} 0",
              "defradb_task_failures_total{task=\"Ending idle transactions\"} 0",
              "defradb_task_failures_total{task=\"Refreshing the listen addresses\"} 0");
    }
  }

  @Test
  void givenATaskThatFailsInTwoParts_whenTheyAreScraped_thenItsSeriesHasTheSum() {
    var parts = List.of(new TaskFailures(Loggers.get("db")), new TaskFailures(Loggers.get("net")));
    parts.forEach(part -> part.run("Parsing", () -> Integer.parseInt("x")));
    var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    registry.getPrometheusRegistry().register(new TaskMetrics(() -> parts));

    assertThat(registry.scrape()).contains("defradb_task_failures_total{task=\"Parsing\"} 2");
  }
}
