package io.defradb.benchmarks.peer;

import com.sun.management.OperatingSystemMXBean;
import io.defradb.node.NodeConfig;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * A benchmark of the memory and CPU that pub/sub subscriptions to many single documents cost, on
 * many nodes in one process. The nodes form groups. In each, one node has documents, and the others
 * subscribe to all of them. Then every document changes once.
 *
 * <p>Arguments: number of nodes, of groups, of documents in each group, and {@code each} for a
 * topic for every document, or {@code bounded} for the default number and a subnet for each group.
 * Command: {@code java -cp
 * 'testing/benchmarks/target/benchmarks.jar:testing/benchmarks/target/lib/*'
 * io.defradb.benchmarks.peer.TopicScale 100 10 1000 bounded}.
 */
public final class TopicScale {
  private static final Duration LIMIT = Duration.ofMinutes(15);
  private static final Duration IDLE = Duration.ofSeconds(30);

  private final List<LocalNode> nodes = new ArrayList<>();
  private final List<LocalNode> writers = new ArrayList<>();
  private final int documents;

  private TopicScale(int documents) {
    this.documents = documents;
  }

  public static void main(String[] arguments) throws Exception {
    int nodes = Integer.parseInt(arguments[0]);
    int groups = Integer.parseInt(arguments[1]);
    var scale = new TopicScale(Integer.parseInt(arguments[2]));
    boolean isBounded = arguments[3].equals("bounded");
    Path root = Files.createTempDirectory("topics");
    try {
      for (int group = 0; group < groups; group++) {
        var topics =
            new NodeConfig.Topics(isBounded ? "group" + group : "", isBounded ? 100 : 10_000);
        scale.startGroup(root, topics, nodes / groups);
      }
      scale.measure(arguments[3]);
    } finally {
      scale.nodes.forEach(LocalNode::close);
    }
    System.exit(0); // some libraries leave threads
  }

  private void startGroup(Path root, NodeConfig.Topics topics, int size) throws Exception {
    List<String> known = writers.isEmpty() ? List.of() : List.of(last(writers).address());
    LocalNode writer = start(root, topics, known);
    writers.add(writer);
    String docIds = writer.create(documents);
    for (int i = 1; i < size; i++) {
      start(root, topics, List.of(writer.address())).subscribe(docIds);
    }
  }

  private LocalNode start(Path root, NodeConfig.Topics topics, List<String> peers)
      throws Exception {
    var node = new LocalNode(root.resolve("n" + nodes.size()), topics, peers);
    nodes.add(node);
    return node;
  }

  private static LocalNode last(List<LocalNode> nodes) {
    return nodes.getLast();
  }

  private void measure(String mode) throws Exception {
    awaitVersion(0);
    long cpu = cpuNanos();
    Thread.sleep(IDLE);
    double idleCpu = (double) (cpuNanos() - cpu) / IDLE.toNanos() / nodes.size();
    System.gc();
    var memory = ManagementFactory.getMemoryMXBean();
    long heap = memory.getHeapMemoryUsage().getUsed() / nodes.size();

    double sent = gossipSent();
    cpu = cpuNanos();
    long start = System.nanoTime();
    for (LocalNode writer : writers) {
      writer.update(1);
    }
    awaitVersion(1);
    System.out.printf(
        Locale.ROOT,
        "%s: %d nodes, %d documents each; heap a node %.1f MB, idle CPU a node %.2f %%; all"
            + " changed: %.1f s, %.0f messages a node, CPU a node %.2f s%n",
        mode,
        nodes.size(),
        documents,
        heap / 1e6,
        100 * idleCpu,
        (System.nanoTime() - start) / 1e9,
        (gossipSent() - sent) / nodes.size(),
        (cpuNanos() - cpu) / 1e9 / nodes.size());
  }

  /** Waits until every node has all documents of its group in a version. */
  private void awaitVersion(int version) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    for (LocalNode node : nodes) {
      while (node.count(version) < documents) {
        if (System.nanoTime() > end) {
          throw new IllegalStateException("documents are missing after " + LIMIT);
        }
        Thread.sleep(200);
      }
    }
  }

  private double gossipSent() throws Exception {
    double sent = 0;
    for (LocalNode node : nodes) {
      sent += node.metric("defradb_gossip_sent_total");
    }
    return sent;
  }

  private static long cpuNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }
}
