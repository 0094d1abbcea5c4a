package io.defradb.replication.service;

import io.defradb.libp2p.PeerReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Configures how a node connects to its peers.
 *
 * @param addresses addresses to listen on; none = the node only dials
 * @param peers peers that are dialled at the start, and again after a disconnect
 * @param reach how peers reach this node if they cannot dial its addresses
 * @param hasDiscovery whether the node announces itself in the local networks and connects to the
 *     peers there, unless only this machine can reach it
 * @param hasPortMapping whether the node makes its router forward the peer ports
 * @param certificate certificate of secure WebSocket addresses; {@code null} = none
 * @param trust verifies the secure WebSockets that are dialled; {@code null} = as the platform does
 */
public record NetworkSettings(
    List<Multiaddr> addresses,
    List<PeerAddresses> peers,
    PeerReach.Settings reach,
    boolean hasDiscovery,
    boolean hasPortMapping,
    @Nullable Certificate certificate,
    @Nullable SSLContext trust) {
  public NetworkSettings {
    addresses = List.copyOf(addresses);
    peers = List.copyOf(peers);
  }

  /**
   * A server certificate that can be renewed.
   *
   * @param engines creates the TLS engine of a new connection
   * @param refresh loads the certificate again if it has changed; it may block
   */
  public record Certificate(Supplier<SSLEngine> engines, Runnable refresh) {}
}
