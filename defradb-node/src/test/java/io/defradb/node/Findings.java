package io.defradb.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.verify.Finding;
import io.defradb.db.verify.Verifier;
import java.util.ArrayList;
import java.util.List;

/** Collects the damage that a check of a store reports. */
final class Findings {
  /** The last line of the response for an intact store. */
  static final String NONE = "{\"done\":true,\"findings\":0}\n";

  private Findings() {}

  static List<Finding> ofStopped(NodeConfig config) {
    List<Finding> findings = new ArrayList<>();
    StoreRepair.verify(config, findings::add, 0);
    return findings;
  }

  static void assertNone(SimulatedNode node) {
    List<Finding> findings = new ArrayList<>();
    new Verifier(findings::add, 0).checkContent(node.replica().storeDatabase());
    assertThat(findings).as("damage of %s", node.name()).isEmpty();
  }
}
