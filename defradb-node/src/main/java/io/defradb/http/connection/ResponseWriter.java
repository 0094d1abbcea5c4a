package io.defradb.http.connection;

import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.dispatch.Router;
import io.defradb.http.dispatch.ServerContext;
import io.defradb.http.request.ReceivedRequest;
import io.defradb.http.request.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Writes endpoint responses to a Netty channel as HTTP/1.x messages, adding the content, CORS and
 * keep-alive headers. Runs on the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the channel, seen there
final class ResponseWriter {
  private static final AsciiString ACCESS_CONTROL_ALLOW_HEADERS =
      AsciiString.cached("Access-Control-Allow-Headers");
  private static final AsciiString ACCESS_CONTROL_ALLOW_METHODS =
      AsciiString.cached("Access-Control-Allow-Methods");
  private static final AsciiString ACCESS_CONTROL_ALLOW_ORIGIN =
      AsciiString.cached("Access-Control-Allow-Origin");
  private static final AsciiString ACCESS_CONTROL_MAX_AGE =
      AsciiString.cached("Access-Control-Max-Age");
  private static final AsciiString ALLOW = AsciiString.cached("Allow");
  private static final AsciiString CACHE_CONTROL = AsciiString.cached("Cache-Control");
  private static final AsciiString CONNECTION = AsciiString.cached("Connection");
  private static final AsciiString CONTENT_LENGTH = AsciiString.cached("Content-Length");
  private static final AsciiString CONTENT_TYPE = AsciiString.cached("Content-Type");
  private static final AsciiString DATE = AsciiString.cached("Date");
  private static final AsciiString RETRY_AFTER = AsciiString.cached("Retry-After");
  private static final AsciiString TRANSFER_ENCODING = AsciiString.cached("Transfer-Encoding");
  private static final AsciiString VARY = AsciiString.cached("Vary");
  private static final AsciiString WARNING = AsciiString.cached("Defra-Warning");

  private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n";
  private static final String END = "\r\n";

  /** The size in bytes above which bodies are chunked. */
  private static final int WHOLE_BYTES_MAX = 2048;

  private final ServerContext server;
  private long dateSecond;
  private String date = "";

  ResponseWriter(ServerContext server) {
    this.server = server;
  }

  /**
   * Writes a complete response; a long one at the client's pace.
   *
   * @param afterwards runs once, when the rest fits in the buffers of the connection or the
   *     connection has ended
   */
  void write(
      ChannelHandlerContext ctx,
      ReceivedRequest request,
      Response answer,
      boolean isKept,
      Runnable afterwards) {
    Response content = answer instanceof Response.Uncached uncached ? uncached.response() : answer;
    if (content instanceof Response.Buffered buffered) {
      writeBody(ctx, request, answer, buffered.contentType(), body(buffered), isKept, afterwards);
      return;
    }
    if (content instanceof Response.LongJson json) {
      writeBody(ctx, request, answer, Operation.JSON, body(json), isKept, afterwards);
      return;
    }
    if (answer instanceof Response.Framed framed) {
      writeBody(ctx, request, answer, framed.contentType(), body(framed), isKept, afterwards);
      return;
    }
    var response = full(request, answer.status(), Unpooled.EMPTY_BUFFER);
    if (answer.status() == 405) {
      Router.Match match = server.served().get().router().find(request.method(), request.path());
      match.allowed().forEach(m -> response.headers().add(ALLOW, m.name()));
    }
    if (answer instanceof Response.Created created) {
      response.headers().set(HttpHeaderNames.LOCATION, created.location());
    }
    if (answer instanceof Response.Warned warned) {
      for (String warning : warned.warnings()) {
        response.headers().add(WARNING, warning.replaceAll("[^ -~]", "?"));
      }
    }
    response.headers().set(CONTENT_LENGTH, "0");
    common(request, response.headers(), isKept);
    ctx.writeAndFlush(response);
    afterwards.run();
  }

  /**
   * Writes the rejection of a request by its headers. It is short, since the client is still
   * unknown.
   */
  ChannelFuture writeRefusal(ChannelHandlerContext ctx, Refusal refusal) {
    var response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            new HttpResponseStatus(refusal.status(), refusal.reason()),
            Unpooled.copiedBuffer(refusal.text(), StandardCharsets.US_ASCII));
    HttpHeaders headers = response.headers();
    if (refusal.text().isEmpty()) {
      headers.set(DATE, currentDate()).set(CONTENT_LENGTH, "0");
    } else {
      headers.set(CONTENT_TYPE, Operation.TEXT + "; charset=utf-8");
    }
    headers.set(CONNECTION, "close");
    return ctx.writeAndFlush(response);
  }

  void writeContinue(ChannelHandlerContext ctx) {
    writeInterim(ctx, CONTINUE + END);
  }

  /** Writes the first half of an empty interim response; {@link #endInterim} completes it. */
  void beginInterim(ChannelHandlerContext ctx) {
    writeInterim(ctx, CONTINUE);
  }

  void endInterim(ChannelHandlerContext ctx) {
    writeInterim(ctx, END);
  }

  /**
   * Writes past the codec, which would take the text for the final response. Closes the connection
   * on failure: TLS 1.2 cannot write to a client that closed its side, and would leave the
   * connection open.
   */
  private static void writeInterim(ChannelHandlerContext ctx, String text) {
    ctx.pipeline()
        .context(HttpServerCodec.class)
        .writeAndFlush(Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII))
        .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
  }

  /** Writes the response to a CORS preflight request. */
  ChannelFuture writePreflight(ChannelHandlerContext ctx, ReceivedRequest request, boolean isKept) {
    var response = full(request, 200, Unpooled.EMPTY_BUFFER);
    HttpHeaders headers = response.headers();
    headers.set(CONTENT_LENGTH, "0");
    headers.set(DATE, currentDate());
    headers.add(VARY, "Origin");
    headers.add(VARY, "Access-Control-Request-Method");
    headers.add(VARY, "Access-Control-Request-Headers");
    String origin = request.header("Origin");
    String method = request.header("Access-Control-Request-Method");
    List<String> allowed =
        server.cors().allowedHeaders(request.header("Access-Control-Request-Headers"));
    if (origin != null
        && method != null
        && allowed != null
        && server.cors().isAllowed(origin)
        && server.cors().isMethodAllowed(method)) {
      headers.set(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
      headers.set(ACCESS_CONTROL_ALLOW_METHODS, method.toUpperCase(Locale.ROOT));
      if (!allowed.isEmpty()) {
        headers.set(ACCESS_CONTROL_ALLOW_HEADERS, String.join(", ", allowed));
      }
      headers.set(ACCESS_CONTROL_MAX_AGE, "300");
    }
    closing(headers, isKept, request.isOld());
    return ctx.writeAndFlush(response);
  }

  /** Writes the headers of a stream; the client receives them before the first item. */
  void writeStreamHead(
      ChannelHandlerContext ctx,
      ReceivedRequest request,
      Response.Streamed stream,
      boolean isKept) {
    var response = new DefaultHttpResponse(version(request), HttpResponseStatus.OK);
    HttpHeaders headers = response.headers();
    headers.set(CONTENT_TYPE, stream.contentType());
    headers.set("X-Accel-Buffering", "no"); // nginx would otherwise hold items back

    common(request, headers, isKept);
    if (stream.contentType().equals(Operation.EVENT_STREAM)) {
      headers.set(CACHE_CONTROL, "no-cache");
      if (isKept) {
        headers.set(CONNECTION, "keep-alive");
      }
    }
    if (!request.isOld()) {
      headers.set(TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    }
    ctx.writeAndFlush(response);
  }

  private void writeBody(
      ChannelHandlerContext ctx,
      ReceivedRequest request,
      Response answer,
      String contentType,
      ByteBuf body,
      boolean isKept,
      Runnable afterwards) {
    int length = body.readableBytes();
    boolean hasLength = length <= WHOLE_BYTES_MAX || request.isOld();
    if (hasLength && length <= LongBodyWriter.PART_BYTES) {
      var response = full(request, answer.status(), body);
      describe(answer, contentType, request, response, isKept);
      response.headers().set(CONTENT_LENGTH, Integer.toString(length));
      ctx.writeAndFlush(response);
      afterwards.run();
      return;
    }
    var response =
        new DefaultHttpResponse(version(request), HttpResponseStatus.valueOf(answer.status()));
    describe(answer, contentType, request, response, isKept);
    if (hasLength) {
      response.headers().set(CONTENT_LENGTH, Integer.toString(length));
    } else {
      response.headers().set(TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
    }
    ctx.write(response);
    new LongBodyWriter(ctx, body, afterwards).write();
  }

  private void describe(
      Response answer,
      String contentType,
      ReceivedRequest request,
      HttpResponse response,
      boolean isKept) {
    HttpHeaders headers = response.headers();
    headers.set(CONTENT_TYPE, contentType);
    if (answer instanceof Response.Uncached) {
      headers.set(CACHE_CONTROL, "no-store");
    }
    int status = answer.status();
    if (status == 503) {
      headers.set(RETRY_AFTER, "1");
    } else if (status == 429) {
      headers.set(RETRY_AFTER, "60");
    } else if (status == 401) { // the scheme Basic makes a browser ask for the console's login
      boolean isBasic = !request.isApi() || request.hasBasicLogin();
      headers.set("WWW-Authenticate", (isBasic ? "Basic" : "Bearer") + " realm=\"DefraDB\"");
    }
    if (status >= 400 && contentType.startsWith(Operation.TEXT)) {
      headers.set("X-Content-Type-Options", "nosniff");
    }
    if (contentType.startsWith("text/html")) { // the page itself cannot set this
      headers.set("Content-Security-Policy", "frame-ancestors 'none'");
    }
    common(request, headers, isKept);
    if (answer instanceof Response.Framed framed) {
      framed.headers().forEach(headers::set);
    }
  }

  private void common(ReceivedRequest request, HttpHeaders headers, boolean isKept) {
    headers.set(DATE, currentDate());
    headers.set(VARY, "Origin");
    String origin = request.header("Origin");
    if (origin != null && server.cors().isAllowed(origin)) {
      headers.set(ACCESS_CONTROL_ALLOW_ORIGIN, origin);
    }
    closing(headers, isKept, request.isOld());
  }

  /** Sets the {@code Connection} header where it differs from the default of the HTTP version. */
  private static void closing(HttpHeaders headers, boolean isKept, boolean isOld) {
    if (isKept == isOld) {
      headers.set(CONNECTION, isKept ? "keep-alive" : "close");
    }
  }

  private static DefaultFullHttpResponse full(ReceivedRequest request, int status, ByteBuf body) {
    return new DefaultFullHttpResponse(version(request), HttpResponseStatus.valueOf(status), body);
  }

  private static HttpVersion version(ReceivedRequest request) {
    return request.isOld() ? HttpVersion.HTTP_1_0 : HttpVersion.HTTP_1_1;
  }

  private static ByteBuf body(Response.Framed framed) {
    return Unpooled.wrappedBuffer(
        Unpooled.wrappedBuffer(framed.before().getBytes(StandardCharsets.US_ASCII)),
        framed.json() instanceof Response.LongJson json
            ? body(json)
            : body((Response.Buffered) framed.json()),
        Unpooled.wrappedBuffer(framed.after().getBytes(StandardCharsets.US_ASCII)));
  }

  private static ByteBuf body(Response.LongJson json) {
    List<ByteBuffer> parts = new ArrayList<>(json.parts());
    parts.add(ByteBuffer.wrap(new byte[] {'\n'}));
    return Unpooled.wrappedBuffer(parts.size(), parts.toArray(ByteBuffer[]::new));
  }

  private static ByteBuf body(Response.Buffered buffered) {
    if (!buffered.isJson()) {
      return Unpooled.wrappedBuffer(buffered.bytes(), 0, buffered.length());
    }
    byte[] bytes = buffered.bytes();
    if (bytes.length == buffered.length()) {
      bytes = Arrays.copyOf(bytes, buffered.length() + 1);
    }
    bytes[buffered.length()] = '\n';
    return Unpooled.wrappedBuffer(bytes, 0, buffered.length() + 1);
  }

  /** Returns the value of the {@code Date} header, which is formatted once per second. */
  private String currentDate() {
    long second = System.currentTimeMillis() / 1000;
    if (second != dateSecond) {
      dateSecond = second;
      date = formatDate(Instant.ofEpochSecond(second));
    }
    return date;
  }

  /** Formats a time for HTTP, which unlike RFC 1123 requires two digits for the day. */
  static String formatDate(Instant time) {
    OffsetDateTime utc = time.atOffset(ZoneOffset.UTC);
    String text = DateTimeFormatter.RFC_1123_DATE_TIME.format(utc);
    return utc.getDayOfMonth() < 10 ? text.replace(", ", ", 0") : text;
  }
}
