package io.defradb.libp2p.protocol.bitswap;

import io.defradb.api.PublicApi;
import java.time.Duration;

/**
 * The concurrency limits, size limits and retry intervals for fetching and serving blocks with the
 * bitswap protocol.
 *
 * @param activeMax blocks requested concurrently; above it, each origin has only a guaranteed share
 * @param waitingMax queued fetches; above it, each origin has only a guaranteed share
 * @param retryDelay time without a response after which a peer is asked again and others are asked,
 *     too; doubles with each retry
 * @param broadcastInterval time after which all peers are asked again
 * @param wantsPerPeerMax unanswered wants stored per peer
 * @param readBytes size of the blocks read at a time for one peer
 * @param readsMax peers for which blocks are read concurrently
 * @param inlineBytesMax maximum size of a block that is sent at once to a peer that only asked
 *     whether it is available
 */
@PublicApi
public record BitswapSettings(
    int activeMax,
    int waitingMax,
    Duration retryDelay,
    Duration broadcastInterval,
    int wantsPerPeerMax,
    int readBytes,
    int readsMax,
    int inlineBytesMax) {
  public static final BitswapSettings DEFAULT =
      new BitswapSettings(
          512, 1 << 16, Duration.ofSeconds(1), Duration.ofSeconds(3), 1024, 256 << 10, 16, 1024);
}
