/**
 * The libp2p host, which listens, dials peers, manages their connections and dispatches streams to
 * protocol handlers. {@link io.defradb.libp2p.host.Host} is the entry point of the stack: protocols
 * register a {@link io.defradb.libp2p.host.StreamHandler}, open {@link
 * io.defradb.libp2p.host.Stream}s and listen for connections. The other classes dial, secure,
 * multiplex and limit the connections.
 */
@NullMarked
package io.defradb.libp2p.host;

import org.jspecify.annotations.NullMarked;
