/**
 * The libp2p TCP transport, based on Netty, and the socket code that it shares with the WebSocket
 * transport. The entry point is {@link io.defradb.libp2p.transport.tcp.TcpTransport}.
 */
@NullMarked
package io.defradb.libp2p.transport.tcp;

import org.jspecify.annotations.NullMarked;
