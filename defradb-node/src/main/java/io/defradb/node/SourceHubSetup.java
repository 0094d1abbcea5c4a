package io.defradb.node;

import io.defradb.acp.PublicDocuments;
import io.defradb.crypto.PrivateKey;
import io.defradb.db.ExternalAccess;
import io.defradb.engine.DaemonThreads;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.sourcehub.SourceHubAccess;
import io.defradb.sourcehub.SourceHubSettings;

/** Creates the access control by SourceHub. No other class of the node uses that library. */
final class SourceHubSetup {
  private SourceHubSetup() {}

  /**
   * Returns the access control, which has not contacted the chain yet.
   *
   * @param account the key of the account that pays for transactions
   * @throws DefraException INVALID_CONFIG
   */
  static ExternalAccess open(
      NodeConfig.SourceHub config, PrivateKey account, PublicDocuments publicDocuments) {
    try {
      return SourceHubAccess.create(
          new SourceHubSettings(
              config.chainId(),
              config.grpcAddress(),
              config.cometRpcAddress(),
              config.profile(),
              config.fee(),
              config.cacheTime(),
              publicDocuments),
          account,
          new DaemonThreads("sourcehub"));
    } catch (NoClassDefFoundError missing) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "SourceHub needs the library io.defradb:defradb-sourcehub",
          missing);
    }
  }
}
