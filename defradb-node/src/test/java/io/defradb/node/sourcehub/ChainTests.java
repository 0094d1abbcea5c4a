package io.defradb.node.sourcehub;

import io.defradb.sourcehub.chain.TestChain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a chain of its own, and stops its nodes. */
@Tag("slow")
@Timeout(400)
abstract class ChainTests {
  @TempDir Path root;
  TestChain chain;
  private final List<ChainNode> nodes = new ArrayList<>();

  @BeforeEach
  void startChain() throws IOException {
    chain = new TestChain("sourcehub");
  }

  @AfterEach
  void stopAll() {
    nodes.forEach(ChainNode::close);
    chain.close();
  }

  /** Returns a node that is not started yet. */
  ChainNode node() {
    var node = new ChainNode(chain, root.resolve("node" + nodes.size()));
    nodes.add(node);
    return node;
  }
}
