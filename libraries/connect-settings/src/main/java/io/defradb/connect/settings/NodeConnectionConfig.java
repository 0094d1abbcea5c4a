package io.defradb.connect.settings;

import io.defradb.client.ClientCertificate;
import io.defradb.client.ClientSettings;
import io.defradb.client.NodeClient;
import io.defradb.client.NodeTokens;
import io.defradb.client.TrustedCertificates;
import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import io.defradb.proxy.HttpProxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The validated settings of a Kafka connector's HTTP connection to its DefraDB node: URL, timeout,
 * identity and trusted certificates.
 *
 * @param urls of the node, or of hubs that replicate to each other
 * @param identity identity of the requests; empty = anonymous
 * @param tokenLifetime validity of the token in each request
 * @param trusted the only trusted certificates; empty = those of the platform
 */
public record NodeConnectionConfig(
    List<URI> urls,
    Duration requestTimeout,
    Optional<Identity> identity,
    Duration tokenLifetime,
    Optional<Path> trusted,
    NodeLogin login,
    Optional<HttpProxy> proxy) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  static final int HUBS_MAX = 8;

  /** Copies the list. */
  public NodeConnectionConfig {
    urls = List.copyOf(urls);
  }

  /** Creates a connection without a proxy. */
  public NodeConnectionConfig(
      List<URI> urls,
      Duration requestTimeout,
      Optional<Identity> identity,
      Duration tokenLifetime,
      Optional<Path> trusted,
      NodeLogin login) {
    this(urls, requestTimeout, identity, tokenLifetime, trusted, login, Optional.empty());
  }

  /** Creates a connection that is anonymous or has an identity. */
  public NodeConnectionConfig(
      List<URI> urls,
      Duration requestTimeout,
      Optional<Identity> identity,
      Duration tokenLifetime,
      Optional<Path> trusted) {
    this(urls, requestTimeout, identity, tokenLifetime, trusted, NodeLogin.NONE);
  }

  /** Parses addresses that commas separate. A comma in a path is written {@code %2C}. */
  static List<URI> urls(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).map(URI::create).toList();
  }

  /** Parses the value of {@link NodeSetting#PROXY}. Throws INVALID_CONFIG. */
  static Optional<HttpProxy> proxy(String value) {
    return value.equals("environment")
        ? HttpProxy.of(System.getenv())
        : Optional.of(value).filter(url -> !url.isEmpty()).map(url -> HttpProxy.parse(url, ""));
  }

  /** Returns the address of the node, or of the first hub. */
  public URI url() {
    return urls.get(0);
  }

  /** Returns whether there are several hubs, among which the connector fails over. */
  public boolean hasHubs() {
    return urls.size() > 1;
  }

  /** Returns the connection to one hub, with another timeout. */
  public NodeConnectionConfig to(URI hub, Duration timeout) {
    return new NodeConnectionConfig(
        List.of(hub), timeout, identity, tokenLifetime, trusted, login, proxy);
  }

  /**
   * Creates the connection from validated values.
   *
   * @throws io.defradb.error.DefraException INVALID_KEY if the key does not have the configured
   *     type
   */
  public static NodeConnectionConfig of(Function<NodeSetting, String> values) {
    String key = values.apply(NodeSetting.IDENTITY_KEY);
    KeyType type = KeyType.byWord(values.apply(NodeSetting.IDENTITY_KEY_TYPE));
    String trusted = values.apply(NodeSetting.TRUSTED);
    return new NodeConnectionConfig(
        urls(values.apply(NodeSetting.URL)),
        Duration.ofMillis(Long.parseLong(values.apply(NodeSetting.REQUEST_TIMEOUT))),
        key.isEmpty() ? Optional.empty() : Optional.of(Identity.parse(type, key)),
        Duration.ofMillis(Long.parseLong(values.apply(NodeSetting.TOKEN_LIFETIME))),
        trusted.isEmpty() ? Optional.empty() : Optional.of(Path.of(trusted)),
        NodeLogin.of(values),
        proxy(values.apply(NodeSetting.PROXY)));
  }

  /**
   * Creates a client.
   *
   * @param clock clock for the start of a token's validity
   */
  public NodeClient client(InstantSource clock) {
    if (login.oidc().isPresent()) {
      return clientWith(login.oidc().get().tokens(null, proxy.orElse(null), clock));
    }
    if (login.apiKey().isPresent()) {
      return clientWith(login.apiKey()::get);
    }
    NodeClient anonymous = clientWith(() -> "");
    return identity.isEmpty()
        ? anonymous
        : clientWith(NodeTokens.forNode(url(), anonymous, identity.get(), tokenLifetime, clock));
  }

  private NodeClient clientWith(Supplier<String> tokens) {
    return new NodeClient(
        new ClientSettings(
            url(),
            tokens,
            CONNECT_TIMEOUT,
            requestTimeout,
            login
                .certificate()
                .map(pem -> ClientCertificate.read(pem, trusted.orElse(null)))
                .or(() -> trusted.map(TrustedCertificates::read))
                .orElse(null),
            proxy.orElse(null)));
  }
}
