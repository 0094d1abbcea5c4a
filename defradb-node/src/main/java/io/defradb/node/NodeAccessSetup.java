package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.Identity;
import io.defradb.logging.Loggers;
import org.slf4j.Logger;

/**
 * Initializes access control for a node's administrative operations at startup: enables it the
 * first time it is requested, and keeps the stored state at later starts.
 */
final class NodeAccessSetup {
  private static final Logger LOG = Loggers.get("db");

  private NodeAccessSetup() {}

  /** Configures access control. Throws INVALID_CONFIG if it is enabled without an identity. */
  static void run(Database database, NodeConfig.Acp config) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      NodeAccess access = transaction.nodeAccess();
      Identity given = config.identity();
      String owner = access.owner();
      if (config.isNodeEnabled() && given != null && owner != null && !owner.equals(given.did())) {
        LOG.warn(
            "The identity of this start is not the owner of the node, which stays {}. To replace the owner, run `defradb client acp node set-owner`",
            owner);
      }
      switch (access.status()) {
        case NOT_CONFIGURED -> configure(transaction, config);
        case ENABLED ->
            LOG.info(
                config.isNodeEnabled()
                    ? "Starting with nac (was already enabled, ignoring request to configure nac at"
                        + " start)"
                    : "Starting with nac (can't disable nac from start cmd, use the nac disable cmd"
                        + " instead)");
        case DISABLED ->
            LOG.info(
                config.isNodeEnabled()
                    ? "Starting with nac temporarily disabled (use the nac re-enable cmd to"
                        + " re-enable nac)"
                    : "Starting with nac already temporarily disabled, ignoring cmd for disabling"
                        + " nac");
      }
    }
  }

  private static void configure(Transaction transaction, NodeConfig.Acp config) {
    if (!config.isNodeEnabled()) {
      LOG.info(
          "Node access control is off, so every caller on this machine may administer this node");
      return;
    }
    Identity identity = config.identity();
    if (identity == null) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, "can not start nac without identity");
    }
    transaction.nodeAccess().configure(identity.did());
    transaction.commit();
    LOG.info("Starting with nac, successfully configured and enabled nac");
  }
}
