package io.defradb.interop.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Restarts, kills, restores and replaces the node. */
final class NodeOperations {
  private final Scene scene;
  private final NodeProcess node;
  private final Workload workload;
  private int backups;

  NodeOperations(Scene scene) {
    this.scene = scene;
    this.node = scene.stack().node();
    this.workload = scene.workload();
  }

  Map<String, Operation> byName() {
    return Map.of(
        "restart-node",
        this::restart,
        "kill-node",
        this::kill,
        "restore-node",
        this::restore,
        "replace-node",
        this::replace);
  }

  private void restart() throws Exception {
    workload.write();
    node.stop();
    node.start();
  }

  private void kill() throws Exception {
    workload.write();
    node.kill();
    node.start();
  }

  /** Loses changes that the tables have. The orders of erasure are imported, as the manual asks. */
  private void restore() throws Exception {
    String backup = "backup" + ++backups;
    node.run("backup create " + backup + " --include-keys");
    workload.write();
    workload.erase(Dataset.CUSTOMER);
    workload.changeRights();
    scene.settle();
    workload.write();
    String orders = node.runToFile("client erase export", "orders.jsonl");
    String key = node.runToFile("keyring export node-identity-key", "node.key");
    node.stop();
    node.abandonStore();
    node.run("backup restore " + backup);
    node.start();
    node.run("client erase import " + orders + " -i " + key);
    scene.judge().expectLostDocuments();
    scene.operator().expectSweep();
  }

  /** Starts an empty node at the same address, and gives it some of the former documents. */
  private void replace() throws Exception {
    workload.write();
    Map<Dataset, List<String>> names = new EnumMap<>(Dataset.class);
    for (Dataset dataset : Dataset.values()) {
      names.put(dataset, workload.someNames(dataset));
    }
    String formerFeed = node.feedId();
    node.kill();
    node.abandonStore();
    node.start();
    scene.schemas().defineAll();
    for (var documents : names.entrySet()) {
      for (String name : documents.getValue()) {
        workload.create(documents.getKey(), name);
      }
    }
    workload.fill();

    Connector source = scene.stack().source();
    if (!source.settings().containsKey("snapshot.mode")) {
      assertThat(scene.operator().awaitStop(source))
          .contains("snapshot.mode=when_needed")
          .containsPattern("another (node|feed)");
      source.set(Map.of("snapshot.mode", "when_needed"));
    }
    Connector sink = scene.stack().sink();
    String trace = scene.operator().awaitStop(sink);
    assertThat(trace).contains("the node was replaced", "No row was removed", formerFeed);
    Matcher remedy =
        Pattern.compile("add (\\S+) to iceberg\\.tables\\.replacing-feeds").matcher(trace);
    assertThat(remedy.find()).as(trace).isTrue();
    assertThat(remedy.group(1)).startsWith(node.feedId());
    sink.set(Map.of("iceberg.tables.replacing-feeds", remedy.group(1)));
    scene.judge().expectNoKeptRows();
    if (scene.random().nextBoolean()) {
      scene.settle();
      source.unset("snapshot.mode");
    }
  }
}
