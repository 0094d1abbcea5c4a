package io.defradb.http.request;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.heap.BodyWeight;
import io.defradb.heap.HeapShare;
import io.defradb.http.HttpCall;
import io.defradb.text.MalformedTextException;
import io.defradb.text.TextEncoding;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request as read from the connection, before routing: its headers and either its complete
 * body or the reason why the body was rejected.
 *
 * @param weight extra memory that is needed while the body is processed
 * @param memory the request's share of the memory budget
 * @param startNanos when the request was complete
 */
@SuppressWarnings("ArrayRecordComponent") // passed on, never compared
public record ReceivedRequest(
    HttpRequest head,
    byte[] body,
    BodyWeight weight,
    Fault fault,
    HeapShare memory,
    long startNanos) {
  static final byte[] NO_BODY = new byte[0];
  private static final String API = "/api/v0";

  public enum Fault {
    NONE,
    MALFORMED,
    TOO_LARGE,
    NO_ROOM
  }

  /** Creates a request without a body. */
  public static ReceivedRequest of(HttpRequest head, Fault fault, HeapShare memory) {
    return new ReceivedRequest(head, NO_BODY, new BodyWeight(), fault, memory, System.nanoTime());
  }

  public static ReceivedRequest of(HttpRequest head, BodyBuffer body, HeapShare memory) {
    return new ReceivedRequest(
        head, body.toBytes(), body.weight(), Fault.NONE, memory, System.nanoTime());
  }

  /** Returns a copy without the body, for when it is no longer needed. */
  public ReceivedRequest withoutBody() {
    return new ReceivedRequest(head, NO_BODY, new BodyWeight(), fault, memory, startNanos);
  }

  /** Returns a copy with a part of the body. */
  public ReceivedRequest withBody(byte[] part) {
    return new ReceivedRequest(head, part, weight, fault, memory, startNanos);
  }

  public String method() {
    return head.method().name();
  }

  public String path() {
    return path(head);
  }

  /** Returns the path of the request target as sent, without host and query. */
  static String path(HttpRequest head) {
    String uri = head.uri();
    int end = uri.indexOf('?');
    String path = end < 0 ? uri : uri.substring(0, end);
    if (path.startsWith("http://") || path.startsWith("https://")) {
      int slash = path.indexOf('/', 8);
      return slash < 0 ? "/" : path.substring(slash);
    }
    return path;
  }

  /** Returns whether the path belongs to the API. */
  public boolean isApi() {
    String path = path();
    return path.equals(API) || path.startsWith(API + "/");
  }

  public Map<String, List<String>> query() {
    return QueryStringParser.parse(head.uri());
  }

  public @Nullable String header(String name) {
    return head.headers().get(name);
  }

  /** Returns whether the request has the kind of credentials that a browser asks its user for. */
  public boolean hasBasicLogin() {
    String authorization = header("Authorization");
    return authorization != null && authorization.regionMatches(true, 0, "Basic ", 0, 6);
  }

  public boolean isWebSocketUpgrade() {
    return "websocket".equalsIgnoreCase(header("Upgrade"));
  }

  public String host() {
    String host = head.headers().get(HttpHeaderNames.HOST);
    return host == null ? "" : host.toLowerCase(Locale.ROOT);
  }

  public boolean isOld() {
    return isOld(head);
  }

  static boolean isOld(HttpRequest head) {
    return head.protocolVersion().compareTo(HttpVersion.HTTP_1_1) < 0;
  }

  public boolean isKeptAlive() {
    return fault == Fault.NONE && HttpUtil.isKeepAlive(head);
  }

  /**
   * Returns the request as endpoints see it, with the body in UTF-8.
   *
   * @param isLocal see {@link HttpCall.Request}, also for {@code isConfidential}
   * @throws DefraException the body or a parameter is in another encoding
   */
  public HttpCall.Request asCallRequest(boolean isLocal, boolean isConfidential) {
    try {
      byte[] text = TextEncoding.toUtf8(body);
      return new HttpCall.Request(
          method(), path(), query(), this::header, text, isLocal, isConfidential);
    } catch (MalformedTextException e) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "cannot read the request body", e);
    }
  }
}
