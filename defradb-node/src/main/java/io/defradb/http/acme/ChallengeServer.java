package io.defradb.http.acme;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * A plain HTTP server that responds to the HTTP-01 challenges of one order, and serves nothing
 * else.
 */
@SuppressWarnings({"FutureReturnValueIgnored", "deprecation"}) // Netty 4.1 has only this group
final class ChallengeServer implements AutoCloseable {
  private static final String PATH = "/.well-known/acme-challenge/";
  private static final int CONNECTIONS_MAX = 128;
  private static final int CONNECTION_SECONDS_MAX = 10;

  private final Map<String, String> responses = new ConcurrentHashMap<>();

  /** The open connections, oldest first. Only the event loop uses them. */
  private final Deque<Channel> connections = new ArrayDeque<>();

  private final NioEventLoopGroup loop;

  ChallengeServer(InetSocketAddress address, ThreadFactory threads) throws IOException {
    loop = new NioEventLoopGroup(1, threads);
    var bound =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(new Initializer())
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      close();
      throw new IOException(
          "cannot listen for challenges at "
              + address.getHostString()
              + ":"
              + address.getPort()
              + ": "
              + bound.cause().getMessage()
              + "; let the node use this port, or forward port 80 to --acme-http-address");
    }
  }

  void publish(String token, String keyAuthorization) {
    responses.put(PATH + token, keyAuthorization);
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }

  private final class Initializer extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      if (connections.size() >= CONNECTIONS_MAX) {
        connections.removeFirst().close(); // idle clients must not keep the authority out
      }
      connections.addLast(channel);
      var timeout = loop.schedule(() -> channel.close(), CONNECTION_SECONDS_MAX, TimeUnit.SECONDS);
      channel
          .closeFuture()
          .addListener(closed -> {
            timeout.cancel(false);
            connections.remove(channel);
          });
      channel.pipeline().addLast(new HttpServerCodec(), new Responder());
    }
  }

  private final class Responder extends SimpleChannelInboundHandler<HttpObject> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
      if (message instanceof HttpRequest request) {
        String body = responses.getOrDefault(request.uri(), "");
        var response =
            new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1,
                body.isEmpty() ? HttpResponseStatus.NOT_FOUND : HttpResponseStatus.OK,
                Unpooled.copiedBuffer(body, StandardCharsets.US_ASCII));
        HttpUtil.setContentLength(response, body.length());
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
      context.close();
    }
  }
}
