package io.defradb.node;

import io.defradb.acp.Principal;
import io.defradb.http.Authenticator;
import io.defradb.http.Credentials;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.UnfitTokenException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates an HTTP request to the node by the bearer token in its {@code Authorization}
 * header. The word {@code Bearer} is optional.
 *
 * @param nodeDid DID of the node itself; empty = none
 * @param address the address on which the node listens
 * @param audiences the only audiences to accept, in lower case; empty = any Host header
 */
record NodeAuthenticator(
    InstantSource clock, String nodeDid, InetSocketAddress address, List<String> audiences)
    implements Authenticator {
  private static final String PREFIX = "Bearer ";
  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final String ADDRESS =
      "(localhost|(?:" + OCTET + "\\.){3}" + OCTET + "|\\[[0-9a-f.]*:[0-9a-f:.]+])(?::(\\d{1,5}))?";

  @Override
  public Credentials authenticate(@Nullable String authorization, String host) {
    if (authorization == null || authorization.isEmpty()) {
      return Credentials.ANONYMOUS;
    }
    String text =
        authorization.startsWith(PREFIX) ? authorization.substring(PREFIX.length()) : authorization;
    Instant now = clock.instant();
    BearerTokens.Verified token = BearerTokens.read(text, host, now);
    requireThisNode(token.node(), host);
    String did = token.identity().did();
    Instant expires = token.expires();
    return new Credentials(
        new Principal(did, did.equals(nodeDid)).withToken(text),
        expires == null ? null : Duration.between(now, expires));
  }

  /**
   * Rejects a token for another node. Nodes that list the same audience, such as that of a load
   * balancer, accept each other's tokens.
   *
   * @param node the token's claim; {@code null} = none
   * @param host the token's audience
   */
  private void requireThisNode(@Nullable String node, String host) {
    if (!audiences.isEmpty()) {
      if (!audiences.contains(host)) {
        throw foreign(host + " is not in the node's --token-audiences");
      }
    } else if (node != null && !node.equals(nodeDid) && !(node.equals(host) && isOwn(host))) {
      throw foreign("create the token again while this node is running");
    }
  }

  private static UnfitTokenException foreign(String detail) {
    String text = "the token is for another node";
    return new UnfitTokenException(text, text + ": " + detail);
  }

  /** Returns whether the node listens on an address. Host names are never resolved. */
  private boolean isOwn(String host) {
    Matcher parts = Pattern.compile(ADDRESS).matcher(host);
    if (!parts.matches()) {
      return false;
    }
    List<Integer> ports =
        parts.group(2) == null ? List.of(80, 443) : List.of(Integer.valueOf(parts.group(2)));
    try {
      InetAddress ip = InetAddress.getByName(parts.group(1));
      return ports.contains(address.getPort())
          && (ip.isLoopbackAddress()
              || ip.isAnyLocalAddress()
              || NetworkInterface.getByInetAddress(ip) != null);
    } catch (IOException invalid) {
      return false;
    }
  }
}
