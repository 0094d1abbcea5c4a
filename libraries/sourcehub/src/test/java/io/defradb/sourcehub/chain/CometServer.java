package io.defradb.sourcehub.chain;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.json.JsonTrees;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;

/**
 * The JSON-RPC of the test chain: {@code tx}, {@code status}, and the WebSocket that Go clients
 * open.
 */
final class CometServer implements AutoCloseable {
  private final Ledger ledger;
  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final Channel listener;

  CometServer(Ledger ledger) {
    this.ledger = ledger;
    this.listener =
        new ServerBootstrap()
            .group(loop)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel
                        .pipeline()
                        .addLast(
                            new HttpServerCodec(),
                            new HttpObjectAggregator(1 << 20),
                            new WebSocketServerProtocolHandler("/websocket"),
                            new Calls());
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .syncUninterruptibly()
            .channel();
  }

  int port() {
    return ((InetSocketAddress) listener.localAddress()).getPort();
  }

  private String respond(JsonNode call) {
    if (call.get("method").asText().equals("status")) {
      return "\"result\":{\"node_info\":{\"network\":\"%s\"},\"sync_info\":{\"latest_block_height\":\"%d\"}}"
          .formatted(TestChain.ID, ledger.height());
    }
    String hash =
        HexFormat.of()
            .withUpperCase()
            .formatHex(Base64.getDecoder().decode(call.at("/params/hash").asText()));
    return ledger
        .find(hash)
        .map(tx ->
            "\"result\":{\"hash\":\"%s\",\"height\":\"%d\",\"tx_result\":%s}"
                .formatted(
                    hash,
                    tx.height(),
                    new ObjectMapper()
                        .createObjectNode()
                        .put("code", tx.code())
                        .put("codespace", tx.codespace())
                        .put("log", tx.log())
                        .put("data", tx.data())))
        .orElse(
            "\"error\":{\"code\":-32603,\"message\":\"Internal error\",\"data\":\"tx ("
                + hash
                + ") not found\"}");
  }

  private final class Calls extends SimpleChannelInboundHandler<FullHttpRequest> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request)
        throws IOException {
      JsonNode call = JsonTrees.parse(ByteBufUtil.getBytes(request.content()));
      String body = "{\"jsonrpc\":\"2.0\",\"id\":" + call.get("id") + "," + respond(call) + "}";
      var response =
          new DefaultFullHttpResponse(
              HttpVersion.HTTP_1_1,
              HttpResponseStatus.OK,
              Unpooled.copiedBuffer(body, StandardCharsets.UTF_8));
      response.headers().setInt("Content-Length", response.content().readableBytes());
      var unused = context.writeAndFlush(response);
    }
  }

  @Override
  public void close() {
    loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
