package io.defradb.client;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.BearerTokens;
import io.defradb.identity.Identity;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Creates bearer tokens that only one node accepts. A token's audience is a host name, which the
 * sender of a request can choose freely, so each token also names the DID of the node that responds
 * at that address. Safe for use by many threads.
 */
@PublicApi
public final class NodeTokens implements Supplier<String> {
  /** The path below the API at which a node shows its identity to anonymous callers. */
  public static final String IDENTITY_PATH = "/node/identity";

  /**
   * How long {@link #get} caches a DID. A new node takes about twice as long to take over an
   * address.
   */
  private static final long CACHED_MILLIS = 250;

  private static final Pattern DID = Pattern.compile("\"DID\"\\s*:\\s*\"([\\w:]+)\"");

  private final Identity identity;
  private final String audience;
  private final Duration lifetime;
  private final @Nullable String account;
  private final InstantSource clock;
  private final Supplier<NodeAnswer> lookup;
  private volatile @Nullable Known known;

  private record Known(@Nullable String node, Instant at) {}

  /**
   * Creates a source of tokens.
   *
   * @param audience the Host header of the requests, in lower case
   * @param account a SourceHub account that may act for the identity; {@code null} = none
   * @param lookup sends an anonymous {@code GET} for {@link #IDENTITY_PATH}
   */
  public NodeTokens(
      Identity identity,
      String audience,
      Duration lifetime,
      @Nullable String account,
      InstantSource clock,
      Supplier<NodeAnswer> lookup) {
    this.identity = identity;
    this.audience = audience;
    this.lifetime = lifetime;
    this.account = account;
    this.clock = clock;
    this.lookup = lookup;
  }

  /**
   * Creates the tokens of an identity for the node at a URL.
   *
   * @param anonymous a client of that node without tokens
   */
  public static NodeTokens forNode(
      URI url, NodeClient anonymous, Identity identity, Duration lifetime, InstantSource clock) {
    return new NodeTokens(
        identity, audience(url), lifetime, null, clock, () -> nodeIdentity(anonymous));
  }

  private static NodeAnswer nodeIdentity(NodeClient client) {
    try {
      return client.exchange("GET", NodeClient.API + IDENTITY_PATH, null);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new DefraException(ErrorCode.UNAVAILABLE, "the request was interrupted", stopped);
    }
  }

  /**
   * Returns the Host header of requests to a node, for which its tokens must be made. Java omits
   * the standard port, also where the URL names it.
   */
  public static String audience(URI url) {
    int standardPort = "https".equalsIgnoreCase(url.getScheme()) ? 443 : 80;
    String host = url.getPort() == standardPort ? url.getHost() : url.getRawAuthority();
    return host.toLowerCase(Locale.ROOT);
  }

  /**
   * Returns a new token.
   *
   * @throws DefraException UNAVAILABLE if the node does not respond
   */
  @Override
  public String get() {
    Known cached = known;
    if (cached == null || Math.abs(clock.millis() - cached.at.toEpochMilli()) >= CACHED_MILLIS) {
      cached = new Known(node(lookup.get()), clock.instant());
      known = cached;
    }
    return mint(cached);
  }

  private String mint(Known cached) {
    return BearerTokens.mint(identity, audience, clock.instant(), lifetime, account, cached.node);
  }

  /**
   * Returns a token for the node that was found last, for a caller that uses {@link
   * #afterRejection}.
   */
  String forLastNode() {
    Known cached = known;
    return cached == null || cached.node == null ? get() : mint(cached);
  }

  /** Returns the DID that was found last. */
  @Nullable String lastNode() {
    Known cached = known;
    return cached == null ? null : cached.node;
  }

  /** Looks the DID up again, and returns a new token if another node has taken the address. */
  Optional<String> afterRejection(@Nullable String formerNode) {
    var current = new Known(node(lookup.get()), clock.instant());
    known = current;
    return formerNode == null || formerNode.equals(current.node)
        ? Optional.empty()
        : Optional.of(mint(current));
  }

  /**
   * Returns the node's DID, an empty string if it has none, or {@code null} if a proxy does not
   * pass the anonymous request on.
   */
  private @Nullable String node(NodeAnswer answer) {
    if (answer.status() >= 500) {
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "the node at " + audience + " is unavailable",
          "Status",
          answer.status());
    }
    if (!answer.isSuccess() && answer.status() != 401) { // a request for a login has the DID, too
      return null;
    }
    Matcher did = DID.matcher(answer.text());
    if (did.find()) {
      return did.group(1);
    }
    return answer.text().strip().equals("null") ? "" : null;
  }
}
