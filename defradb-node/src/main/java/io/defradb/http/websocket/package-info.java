/**
 * GraphQL over WebSocket, by the protocol {@code graphql-transport-ws}. The login of a connection
 * and each of its operations run as requests to the GraphQL endpoint, so that they are admitted,
 * audited, limited and listed like any other request. {@link
 * io.defradb.http.websocket.SocketHandshake} is the entry point.
 */
@NullMarked
package io.defradb.http.websocket;

import org.jspecify.annotations.NullMarked;
