/**
 * UDP multicast based on Netty, used for the discovery of libp2p peers by mDNS. The entry point is
 * {@link io.defradb.libp2p.transport.udp.UdpMulticastGroup}.
 */
@NullMarked
package io.defradb.libp2p.transport.udp;

import org.jspecify.annotations.NullMarked;
