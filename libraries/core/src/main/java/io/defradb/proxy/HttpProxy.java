package io.defradb.proxy;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy that opens tunnels by {@code CONNECT}, with the hosts that are reached without it.
 *
 * @param user empty = the proxy needs no password
 * @param exceptions the items of {@code NO_PROXY}
 */
@PublicApi
public record HttpProxy(
    String host, int port, String user, String password, List<String> exceptions) {
  private static final Pattern URL =
      Pattern.compile(
          "(?i)(?:http://)?(?:([^:@/]*)(?::(?!//)(.*))?@)?([\\w.-]+|\\[[0-9a-f:.]+])(?::(\\d{1,5}))?/?");

  private static final Pattern IP =
      Pattern.compile(
          "(?:(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)(?:\\.(?!$)|$)){4}|[0-9a-f]*:[0-9a-f.]*:[0-9a-f:.]*");
  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.+]):(\\d{1,5})");
  private static final int HTTP_PORT = 80;
  private static final int PORT_MAX = 65_535;

  /** Copies the list. */
  public HttpProxy {
    exceptions = List.copyOf(exceptions);
  }

  /**
   * Parses a URL such as {@code http://user:password@proxy:3128}. Throws INVALID_CONFIG, without
   * the URL.
   *
   * @param noProxy names, domains, IP addresses and networks, separated by commas; {@code *} = all
   */
  public static HttpProxy parse(String url, String noProxy) {
    Matcher parts = URL.matcher(url.strip());
    if (!parts.matches()
        || (parts.group(4) != null && Integer.parseInt(parts.group(4)) > PORT_MAX)) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "a proxy has the form http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
    }
    return new HttpProxy(
        bare(parts.group(3)),
        parts.group(4) == null ? HTTP_PORT : Integer.parseInt(parts.group(4)),
        decode(parts.group(1)),
        decode(parts.group(2)),
        Stream.of(noProxy.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
            .filter(it -> !it.isEmpty())
            .toList());
  }

  /** Returns the proxy of {@code HTTPS_PROXY} and {@code NO_PROXY}. Throws INVALID_CONFIG. */
  public static Optional<HttpProxy> of(Map<String, String> environment) {
    String url = variable(environment, "HTTPS_PROXY");
    return url.isBlank()
        ? Optional.empty()
        : Optional.of(parse(url, variable(environment, "NO_PROXY")));
  }

  private static String variable(Map<String, String> environment, String name) {
    String value = environment.getOrDefault(name, "");
    return value.isEmpty() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
  }

  /** A percent sign that begins no escape stands for itself. */
  private static String decode(@Nullable String escaped) {
    return escaped == null
        ? ""
        : URLDecoder.decode(
            escaped.replaceAll("%(?![0-9a-fA-F]{2})", "%25").replace("+", "%2B"),
            StandardCharsets.UTF_8);
  }

  private static String bare(String host) {
    return host.replaceAll("^\\[|]$|\\.$", "");
  }

  /** Returns whether a host is reached through the proxy, which loopback never is. Uses no DNS. */
  public boolean serves(String targetHost, int targetPort) {
    String name = bare(targetHost.toLowerCase(Locale.ROOT));
    InetAddress ip = ip(name);
    boolean isLocal =
        ip == null
            ? name.isEmpty() || isWithin(name, "localhost")
            : ip.isLoopbackAddress() || ip.isAnyLocalAddress();
    return !isLocal && exceptions.stream().noneMatch(item -> excepts(item, name, ip, targetPort));
  }

  private static boolean excepts(String item, String name, @Nullable InetAddress ip, int port) {
    Matcher withPort = WITH_PORT.matcher(item);
    if (withPort.matches()) {
      return Integer.parseInt(withPort.group(2)) == port
          && excepts(bare(withPort.group(1)), name, ip, port);
    }
    String[] network = item.split("/", 2);
    InetAddress base = ip(bare(network[0]));
    if (base == null || ip == null) {
      return item.equals("*")
          || (ip == null && isWithin(name, bare(item).replaceFirst("^\\*?\\.", "")));
    }
    int width = ip.getAddress().length * Byte.SIZE;
    int bits =
        network.length == 2 && network[1].matches("\\d{1,3}")
            ? Integer.parseInt(network[1])
            : width;
    return base.getAddress().length == ip.getAddress().length
        && new BigInteger(1, base.getAddress()).xor(new BigInteger(1, ip.getAddress())).bitLength()
            <= width - bits;
  }

  private static boolean isWithin(String name, String domain) {
    return name.equals(domain) || name.endsWith("." + domain);
  }

  private static @Nullable InetAddress ip(String text) {
    try {
      return IP.matcher(text).matches()
          ? InetAddress.getByName(text.contains(":") ? "[" + text + "]" : text)
          : null;
    } catch (UnknownHostException malformed) {
      return null;
    }
  }

  /** Returns the value of the header {@code Proxy-Authorization}; empty without a user. */
  public Optional<String> authorization() {
    byte[] login = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return user.isEmpty()
        ? Optional.empty()
        : Optional.of("Basic " + Base64.getEncoder().encodeToString(login));
  }

  /** Explains the HTTP status with which the proxy has rejected a tunnel. */
  public String refusal(int status) {
    String cause =
        switch (status) {
          case 407 ->
              user.isEmpty() ? "needs a user and a password" : "rejects the user or the password";
          case 403, 405 -> "does not allow this host or port";
          case 502, 503, 504 -> "cannot reach this host";
          default -> "refuses the connection";
        };
    return "%s %s (status %d)".formatted(this, cause, status);
  }

  /** Returns a phrase without the password. */
  @Override
  public String toString() {
    return "the proxy " + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
