/**
 * The WebSocket transport, {@code ws} and {@code wss}, based on Netty's codec over the sockets of
 * {@code transport.tcp}. The entry point is {@link
 * io.defradb.libp2p.transport.websocket.WebSocketTransport}.
 */
@NullMarked
package io.defradb.libp2p.transport.websocket;

import org.jspecify.annotations.NullMarked;
