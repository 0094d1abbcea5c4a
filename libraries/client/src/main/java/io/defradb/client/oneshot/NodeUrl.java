package io.defradb.client.oneshot;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The address of a node's HTTP API, parsed as leniently as by the Go node's commands: {@code
 * host:port}, {@code :port} on this machine, or a URL, optionally with a path prefix. Host names
 * that {@code java.net.URI} rejects, as containers have them, are allowed.
 *
 * @param scheme {@code http} or {@code https}
 * @param user user information before the host, with its {@code @}; may be empty
 * @param host as written, an IPv6 address in brackets; may be empty
 * @param port as written, without a range check; empty = the scheme's default
 * @param path path before the API, without a trailing slash
 */
public record NodeUrl(String scheme, String user, String host, String port, String path) {
  private static final Pattern URL =
      Pattern.compile("(\\w+)://([^/?#]*@)?(\\[[^]/?#]*]|[^/?#]*?)(:[^:/?#]*)?(/[^?#]*)?([?#].*)?");

  /** The path of the GraphQL endpoint, whose address a node prints at its start. */
  private static final String OWN_PATH = "(/api/v0(/graphql)?/?|/)$";

  /** Parses an address. Throws INVALID_CONFIG. */
  static NodeUrl parse(String given) {
    boolean hasScheme = // a host name may begin with http, too
        given.contains("://") || given.startsWith("http:") || given.startsWith("https:");
    String text = hasScheme ? given : "http://" + given;
    Matcher url = URL.matcher(text);
    if (!url.matches()) {
      throw invalid("parse \"" + text + "\": not a URL");
    }
    String scheme = url.group(1).toLowerCase(Locale.ROOT);
    if (!scheme.equals("http") && !scheme.equals("https")) {
      throw invalid("unsupported protocol scheme \"" + scheme + "\"");
    }
    String port = orEmpty(url.group(4));
    if (!port.matches("(:[0-9]*)?")) {
      throw invalid("parse \"" + text + "\": invalid port \"" + port + "\" after host");
    }
    String host = url.group(3).toLowerCase(Locale.ROOT);
    if (host.indexOf(' ') >= 0) {
      throw invalid("parse \"" + text + "\": invalid character \" \" in host name");
    }
    if (host.isEmpty() && port.length() < 2) {
      throw invalid("http: no Host in request URL");
    }
    String path = orEmpty(url.group(5)).replaceAll("/+", "/");
    return new NodeUrl(
        scheme,
        orEmpty(url.group(2)),
        host,
        port.isEmpty() ? "" : port.substring(1),
        path.replaceAll(OWN_PATH, ""));
  }

  /** Returns host and port for the Host header. */
  public String authority() {
    return port.isEmpty() ? host : host + ":" + port;
  }

  boolean isSecure() {
    return scheme.equals("https");
  }

  /** Returns the port. Throws {@code NumberFormatException} if it is out of range. */
  int portNumber() {
    int number = port.isEmpty() ? isSecure() ? 443 : 80 : Integer.parseInt(port);
    if (number > 65535) {
      throw new NumberFormatException(port);
    }
    return number;
  }

  /** Returns the address for messages, without a password. */
  @Override
  public String toString() {
    return scheme + "://" + user.replaceFirst(":.*@", ":***@") + authority() + path;
  }

  private static String orEmpty(@Nullable String group) {
    return group == null ? "" : group;
  }

  private static DefraException invalid(String text) {
    return new DefraException(ErrorCode.INVALID_CONFIG, text);
  }
}
