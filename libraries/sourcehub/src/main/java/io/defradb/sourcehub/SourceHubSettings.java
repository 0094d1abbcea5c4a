package io.defradb.sourcehub;

import io.defradb.acp.PublicDocuments;
import io.defradb.sourcehub.chain.ChainErrors;
import java.time.Duration;

/**
 * Says how to reach a chain.
 *
 * @param grpcAddress {@code host:port}, or {@code https://host:port} for TLS
 * @param cometRpcAddress the URL of CometBFT's RPC
 * @param profile {@code sourcehub} or {@code vera}
 * @param fee paid for each message, such as {@code 200uopen}
 * @param cacheTime how long a decision is used, from 100 ms to ten minutes
 */
public record SourceHubSettings(
    String chainId,
    String grpcAddress,
    String cometRpcAddress,
    String profile,
    String fee,
    Duration cacheTime,
    PublicDocuments publicDocuments) {
  public SourceHubSettings {
    if (cacheTime.toMillis() < 100 || cacheTime.compareTo(Duration.ofMinutes(10)) > 0) {
      throw ChainErrors.invalidSetting(
          "the cache time must be from 100ms to 10m", cacheTime.toMillis() + "ms");
    }
  }
}
