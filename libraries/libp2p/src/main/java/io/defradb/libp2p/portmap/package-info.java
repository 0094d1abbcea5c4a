/**
 * Port mapping: makes a home router forward the ports on which a host listens, by UPnP IGD or
 * NAT-PMP. The entry point is {@link io.defradb.libp2p.portmap.PortMapping}.
 */
@NullMarked
package io.defradb.libp2p.portmap;

import org.jspecify.annotations.NullMarked;
