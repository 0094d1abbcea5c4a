/**
 * Implements libp2p's AutoNAT v1 and v2, by which a host learns whether it is publicly reachable by
 * having other peers dial it back. {@link io.defradb.libp2p.protocol.autonat.Reachability} asks
 * other peers. {@link io.defradb.libp2p.protocol.autonat.AddressCheckService} answers in version 2
 * and {@link io.defradb.libp2p.protocol.autonat.DialBackService} in version 1.
 */
@NullMarked
package io.defradb.libp2p.protocol.autonat;

import org.jspecify.annotations.NullMarked;
