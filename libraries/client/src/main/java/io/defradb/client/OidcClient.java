package io.defradb.client;

import io.defradb.api.PublicApi;
import io.defradb.proxy.HttpProxy;
import java.net.URI;
import java.time.InstantSource;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * A program that is registered at an OpenID provider, and logs in by the client credentials grant.
 *
 * @param tokenUrl the provider's token endpoint: https, or http on loopback
 * @param scope empty = the provider's default
 * @param audience the parameter {@code audience}, which Auth0 needs; empty = none
 */
@PublicApi
public record OidcClient(URI tokenUrl, String id, String secret, String scope, String audience) {
  /** Throws {@code IllegalArgumentException} if the secret would travel unencrypted. */
  public OidcClient {
    if (!SecureUrls.isSecure(tokenUrl.toString())) {
      throw new IllegalArgumentException("the token endpoint needs https");
    }
  }

  /**
   * Returns the access tokens for {@link ClientSettings#bearerToken}.
   *
   * @param tls for the connection to the provider; {@code null} = the platform's certificates
   */
  public Supplier<String> tokens(@Nullable SSLContext tls, InstantSource clock) {
    return tokens(tls, null, clock);
  }

  /** Returns tokens that are requested through a proxy; {@code null} = directly. */
  public Supplier<String> tokens(
      @Nullable SSLContext tls, @Nullable HttpProxy proxy, InstantSource clock) {
    return new AccessTokens(this, tls, proxy, clock);
  }

  @Override
  public String toString() {
    return "OidcClient[tokenUrl=" + tokenUrl + ", id=" + id + "]";
  }
}
