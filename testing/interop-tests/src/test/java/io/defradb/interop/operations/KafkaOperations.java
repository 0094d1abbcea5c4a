package io.defradb.interop.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;

/** Kills the worker, moves the source's offsets, and changes the topics. */
final class KafkaOperations {
  private static final String LOSS_IS_FATAL = "iceberg.fail-on-data-loss";

  private final Scene scene;
  private final Stack stack;
  private final Workload workload;

  KafkaOperations(Scene scene) {
    this.scene = scene;
    this.stack = scene.stack();
    this.workload = scene.workload();
  }

  Map<String, Operation> byName() {
    return Map.of(
        "kill-worker",
        this::killWorker,
        "reset-offsets",
        this::resetOffsets,
        "move-offsets-back",
        this::moveOffsetsBack,
        "add-partitions",
        this::addPartitions,
        "recreate-topic",
        this::recreateTopic);
  }

  /** Kills the worker after a commit of one table, when it is probably at another one. */
  private void killWorker() throws Exception {
    Dataset dataset = scene.anyDataset();
    JsonNode before = stack.tables().position(dataset);
    workload.write();
    workload.erase(scene.anyDataset());
    scene
        .operator()
        .watchUntil(() -> assertThat(stack.tables().position(dataset)).isNotEqualTo(before));
    workload.write();
    stack.worker().killAndRestart();
  }

  /** Deletes the offsets of a source that has not read the latest changes. */
  private void resetOffsets() throws Exception {
    stack.source().stop();
    workload.write();
    workload.erase(scene.anyDataset());
    stack.source().deleteOffsets();
    stack.source().resume();
  }

  private void moveOffsetsBack() throws Exception {
    JsonNode feed = stack.node().reader().changesInfo();
    long oldest = Math.max(0, feed.path("oldestSeq").asLong() - 1);
    workload.write();
    stack.source().stop();
    for (Dataset dataset : Dataset.values()) {
      Map<String, String> partition = new LinkedHashMap<>();
      partition.put("source", "defradb");
      partition.put("collection", dataset.collection);
      partition.put("shard", "0/1");
      long seq = Math.max(oldest, feed.path("newestSeq").asLong() - scene.random().nextInt(200));
      stack
          .source()
          .alterOffset(partition, Map.of("feedId", feed.path("feedId").asText(), "seq", seq));
    }
    stack.source().resume();
  }

  /** Adds partitions while the tables lag, so that they read a document's events out of order. */
  private void addPartitions() throws Exception {
    stack.sink().stop();
    workload.write();
    workload.write();
    for (Dataset dataset : Dataset.values()) {
      stack.topics().addPartition(dataset);
    }
    stack.source().restart(); // Its producer then knows the new partitions.
    workload.write();
    workload.write();
    stack.sink().resume();
  }

  private void recreateTopic() throws Exception {
    Dataset dataset = scene.anyDataset();
    boolean isLagging = scene.random().nextBoolean();
    if (isLagging) {
      stack.sink().stop();
    }
    workload.write();
    stack.topics().createAgain(dataset, 1 + scene.random().nextInt(3));
    workload.write();
    if (isLagging) {
      stack.sink().resume();
    }
    assertThat(scene.operator().awaitStop(stack.sink()))
        .contains(
            dataset.topic(),
            "it was created again",
            LOSS_IS_FATAL + "=false",
            "delete the source's offsets");

    stack.sink().set(Map.of(LOSS_IS_FATAL, "false"));
    scene.operator().watchUntil(scene.judge()::assertCaughtUp);
    stack.sink().unset(LOSS_IS_FATAL);
    stack.source().stop();
    stack.source().deleteOffsets();
    stack.source().resume();
  }
}
