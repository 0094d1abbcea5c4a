package io.defradb.libp2p.host;

import io.defradb.api.PublicApi;
import java.time.Duration;

/**
 * The connection limits, dial limits and timeouts of a libp2p host.
 *
 * @param connectionsMax open connections; further inbound ones are closed
 * @param connectionsHigh open connections above which the least used ones are closed
 * @param connectionsLow connections that remain after closing the least used ones
 * @param connectionsOfPeerMax connections to one peer; further inbound ones are closed
 * @param inboundPendingMax inbound connections in their handshake; above it, only networks with few
 *     pending connections may open more
 * @param inboundPerSecondMax average rate of new inbound connections; a burst may be twice that
 * @param dialsMax peers dialled concurrently
 * @param dialsOfPeerMax addresses of one peer dialled concurrently
 * @param dialStagger delay before the next address of a peer is dialled in parallel
 * @param dialPrivateLimit timeout for an address of this machine or a private network
 * @param dialPublicLimit timeout for any other address
 * @param handshakeLimit timeout for negotiating security and muxer together
 * @param negotiationLimit timeout for negotiating the protocol of an outbound stream
 * @param inboundNegotiationLimit the same timeout for an inbound stream, which a peer may open
 *     before it has data to send
 * @param trimGrace minimum age of a connection that is closed for being surplus
 * @param relayedGrace time after which relayed connections to a peer are closed once there is a
 *     direct one
 */
@PublicApi
public record HostSettings(
    int connectionsMax,
    int connectionsHigh,
    int connectionsLow,
    int connectionsOfPeerMax,
    int inboundPendingMax,
    int inboundPerSecondMax,
    int dialsMax,
    int dialsOfPeerMax,
    Duration dialStagger,
    Duration dialPrivateLimit,
    Duration dialPublicLimit,
    Duration handshakeLimit,
    Duration negotiationLimit,
    Duration inboundNegotiationLimit,
    Duration trimGrace,
    Duration relayedGrace) {

  public static final HostSettings DEFAULT = forConnections(512);

  /** Returns the default settings, scaled to a limit of established connections. */
  public static HostSettings forConnections(int max) {
    return new HostSettings(
        max,
        max * 400 / 512,
        max * 300 / 512,
        8,
        max / 4,
        200,
        max / 4,
        8,
        Duration.ofMillis(250),
        Duration.ofSeconds(5),
        Duration.ofSeconds(15),
        Duration.ofSeconds(15),
        Duration.ofSeconds(10),
        Duration.ofSeconds(60),
        Duration.ofSeconds(20),
        Duration.ofSeconds(10));
  }

  /** Returns these settings for dials to all addresses of a peer at once. */
  HostSettings forHolePunching() {
    return new HostSettings(
        connectionsMax,
        connectionsHigh,
        connectionsLow,
        connectionsOfPeerMax,
        inboundPendingMax,
        inboundPerSecondMax,
        dialsMax,
        dialsOfPeerMax,
        Duration.ZERO,
        dialPrivateLimit,
        dialPrivateLimit,
        handshakeLimit,
        negotiationLimit,
        inboundNegotiationLimit,
        trimGrace,
        relayedGrace);
  }
}
