package io.defradb.libp2p.transport.websocket;

import io.defradb.api.PublicApi;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpRequest;
import java.net.InetSocketAddress;

/**
 * A connection on which an HTTP server has read a request for a WebSocket. The server has removed
 * its own handlers, so the pipeline ends with its {@code HttpServerCodec}.
 *
 * @param client the other end, or the client of a reverse proxy there
 */
@PublicApi
public record UpgradedConnection(Channel channel, HttpRequest request, InetSocketAddress client) {}
