package io.defradb.node.testing;

import io.defradb.db.verify.Finding;
import io.defradb.node.NodeConfig;
import io.defradb.node.StoreRepair;
import java.util.ArrayList;
import java.util.List;

/** Collects the damage that a check of a store reports. */
public final class Findings {
  /** The last line of the response for an intact store. */
  public static final String NONE = "{\"done\":true,\"findings\":0}\n";

  private Findings() {}

  public static List<Finding> ofStopped(NodeConfig config) {
    List<Finding> findings = new ArrayList<>();
    StoreRepair.verify(config, findings::add, 0);
    return findings;
  }
}
