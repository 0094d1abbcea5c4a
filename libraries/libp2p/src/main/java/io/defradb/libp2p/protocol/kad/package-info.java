/**
 * Implements libp2p's Kademlia DHT, which finds the addresses of a peer and the providers of a
 * block. A lookup queries peers ever closer to the peer's ID or the block's hash. The entry point
 * is {@link io.defradb.libp2p.protocol.kad.Kademlia}, which keeps the local and the public network
 * separate. {@code RoutingTable}, {@code Lookup} and {@code KadServer} contain the logic, {@code
 * KadNetwork} and {@code KadClient} the I/O. Key records are stored for other peers, but never
 * published.
 */
@NullMarked
package io.defradb.libp2p.protocol.kad;

import org.jspecify.annotations.NullMarked;
