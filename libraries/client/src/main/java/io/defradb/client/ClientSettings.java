package io.defradb.client;

import io.defradb.api.PublicApi;
import io.defradb.proxy.HttpProxy;
import java.net.URI;
import java.time.Duration;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The connection settings of the HTTP client for a DefraDB node: URL, bearer token, timeouts and
 * trusted TLS certificates.
 *
 * @param url scheme, host and port, and a path if the node is behind one
 * @param bearerToken called for every request. It returns an API key, or a token of {@link
 *     NodeTokens} or {@link OidcClient}; an empty text makes it anonymous
 * @param requestTimeout time limit from sending a request to the end of its response; for streams,
 *     until the headers and between any two parts
 * @param tls see {@link TrustedCertificates} and {@link ClientCertificate}; {@code null} = those of
 *     the platform
 * @param proxy the way to a node with an https URL; {@code null} = none
 */
@PublicApi
public record ClientSettings(
    URI url,
    Supplier<String> bearerToken,
    Duration connectTimeout,
    Duration requestTimeout,
    @Nullable SSLContext tls,
    @Nullable HttpProxy proxy) {
  /** Creates settings without a proxy. */
  public ClientSettings(
      URI url,
      Supplier<String> bearerToken,
      Duration connectTimeout,
      Duration requestTimeout,
      @Nullable SSLContext tls) {
    this(url, bearerToken, connectTimeout, requestTimeout, tls, null);
  }

  /** Creates settings that trust the platform's certificates. */
  public ClientSettings(
      URI url, Supplier<String> bearerToken, Duration connectTimeout, Duration requestTimeout) {
    this(url, bearerToken, connectTimeout, requestTimeout, null);
  }

  /** Returns settings for anonymous requests, with timeouts of 5 and 30 seconds. */
  public static ClientSettings anonymous(String url) {
    return new ClientSettings(
        URI.create(url), () -> "", Duration.ofSeconds(5), Duration.ofSeconds(30));
  }
}
