/**
 * Discovery of peers in the local networks by multicast DNS (libp2p mDNS specification). The entry
 * point is {@link io.defradb.libp2p.protocol.mdns.MdnsDiscovery}.
 */
@NullMarked
package io.defradb.libp2p.protocol.mdns;

import org.jspecify.annotations.NullMarked;
