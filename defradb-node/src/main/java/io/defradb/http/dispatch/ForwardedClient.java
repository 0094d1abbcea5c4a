package io.defradb.http.dispatch;

import io.defradb.http.LoginCheck;
import io.defradb.http.request.ReceivedRequest;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the client of a request that a proxy may have forwarded. Any sign of a proxy makes the
 * client remote, but only a trusted proxy can name its address or vouch for TLS.
 */
public final class ForwardedClient {
  private static final String FOR = "X-Forwarded-For";
  private static final String PROTO = "X-Forwarded-Proto";
  private static final List<String> SIGNS =
      List.of(FOR, PROTO, "X-Forwarded-Host", "Forwarded", "Via", "X-Real-IP");
  private static final Pattern PLAIN = Pattern.compile("(?i)proto=\"?(http|ws)\\b");
  private static final Pattern WITH_PORT = Pattern.compile("^([\\d.]+|\\[.*]):\\d+$");

  private ForwardedClient() {}

  /** Returns the client. {@code peer} is the other end of the connection. */
  public static Client of(ReceivedRequest request, Client peer, boolean hasTls, LoginCheck logins) {
    if (!isForwarded(request)) {
      return peer;
    }
    boolean isTrusted = logins.isTrustedProxy(peer.address());
    List<String> protocols = values(request, PROTO);
    boolean isPlain =
        !protocols.stream().allMatch("https"::equalsIgnoreCase)
            || values(request, "Forwarded").stream().anyMatch(PLAIN.asPredicate());
    boolean isEncrypted = !isPlain && (hasTls || (isTrusted && !protocols.isEmpty()));
    return new Client(
        address(request, peer.address(), logins),
        false,
        peer.isConfidential() && isEncrypted,
        peer.certificate());
  }

  private static boolean isForwarded(ReceivedRequest request) {
    for (String sign : SIGNS) {
      if (request.header(sign) != null) {
        return true;
      }
    }
    return request.isOld(); // by default, nginx adds no header and speaks HTTP/1.0
  }

  /** Returns the last address that is not a trusted proxy. A client can invent those before it. */
  private static InetAddress address(ReceivedRequest request, InetAddress peer, LoginCheck logins) {
    InetAddress address = peer;
    List<String> hops = values(request, FOR);
    for (int i = hops.size() - 1; i >= 0 && logins.isTrustedProxy(address); i--) {
      InetAddress hop =
          NetUtil.createInetAddressFromIpAddressString(
              WITH_PORT.matcher(hops.get(i)).replaceFirst("$1"));
      if (hop == null) {
        break;
      }
      address = hop;
    }
    return address;
  }

  private static List<String> values(ReceivedRequest request, String name) {
    return request.head().headers().getAll(name).stream()
        .flatMap(line -> Arrays.stream(line.split(",")))
        .map(String::strip)
        .toList();
  }
}
