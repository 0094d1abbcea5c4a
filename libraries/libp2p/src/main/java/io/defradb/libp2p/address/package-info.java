/**
 * Parses, formats and classifies multiaddrs, the network addresses of libp2p peers. {@link
 * io.defradb.libp2p.address.Multiaddr} has a text and a binary form. Free of I/O.
 */
@NullMarked
package io.defradb.libp2p.address;

import org.jspecify.annotations.NullMarked;
