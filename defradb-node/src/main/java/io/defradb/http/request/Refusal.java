package io.defradb.http.request;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import java.util.List;
import java.util.Optional;

/**
 * The error response to an HTTP request whose request line or headers are malformed, too large or
 * unsupported, sent before routing. The connection ends, since the bytes that follow cannot be
 * parsed reliably.
 *
 * @param reason reason phrase of the status line
 * @param text response body
 */
public record Refusal(int status, String reason, String text) {
  public static final Refusal UNREADABLE = new Refusal(400, "Bad Request", "400 Bad Request");

  private static final Refusal TOO_LARGE =
      new Refusal(431, "Request Header Fields Too Large", "431 Request Header Fields Too Large");
  private static final Refusal ENCODING =
      new Refusal(501, "Not Implemented", "Unsupported transfer encoding");
  private static final Refusal VERSION =
      explained(505, "HTTP Version Not Supported: unsupported protocol version");
  private static final Refusal NO_HOST =
      explained(400, "Bad Request: missing required Host header");
  private static final Refusal WRONG_HOST = explained(400, "Bad Request: malformed Host header");
  private static final Refusal EXPECTATION = new Refusal(417, "Expectation Failed", "");

  private static final String HOST_MARKS = ".:-_[]~!$%&'()*+,;=";

  private static Refusal explained(int status, String reason) {
    return new Refusal(status, reason, status + " " + reason);
  }

  /** Returns the rejection, or empty if the headers are valid. */
  public static Optional<Refusal> of(HttpRequest head) {
    Throwable broken = head.decoderResult().cause();
    if (broken instanceof TooLongHttpLineException
        || broken instanceof TooLongHttpHeaderException) {
      return Optional.of(TOO_LARGE);
    }
    HttpHeaders headers = head.headers();
    boolean isOld = ReceivedRequest.isOld(head);
    List<String> encodings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
    if (!isOld && !encodings.isEmpty() && !isChunked(encodings)) {
      return Optional.of(ENCODING);
    }
    List<String> hosts = headers.getAll(HttpHeaderNames.HOST);
    if (broken != null || hosts.size() > 1 || !isTarget(ReceivedRequest.path(head))) {
      return Optional.of(UNREADABLE);
    }
    if (head.protocolVersion().majorVersion() != 1) {
      return Optional.of(VERSION);
    }
    if (hosts.isEmpty() && !isOld) {
      return Optional.of(NO_HOST);
    }
    if (!hosts.isEmpty() && !isHost(hosts.getFirst())) {
      return Optional.of(WRONG_HOST);
    }
    String expected = headers.get(HttpHeaderNames.EXPECT, "");
    return expected.isEmpty() || HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expected)
        ? Optional.empty()
        : Optional.of(EXPECTATION);
  }

  private static boolean isHost(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!(c <= 'z' && Character.isLetterOrDigit(c)) && HOST_MARKS.indexOf(c) < 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean isChunked(List<String> encodings) {
    return encodings.size() == 1
        && HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encodings.getFirst());
  }

  private static boolean isTarget(String path) {
    return path.equals("*") || (path.startsWith("/") && QueryStringParser.isWhole(path));
  }
}
