package io.defradb.http.login;

import io.defradb.api.PublicApi;
import io.defradb.client.SecureUrls;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The OpenID provider whose access tokens are accepted.
 *
 * @param issuer the URL of the provider, exactly as its tokens have it
 * @param audience what the claim {@code aud} must contain
 * @param userClaim the claim with the caller's name
 * @param rolesClaim the claim with the names of roles; dots lead into nested objects
 * @param trusted a PEM file with the only trusted certificates; {@code null} = those of the
 *     platform
 */
@PublicApi
public record OidcSettings(
    String issuer, String audience, String userClaim, String rolesClaim, @Nullable Path trusted) {
  /** Throws INVALID_CONFIG for settings with which forged or foreign tokens would pass. */
  public OidcSettings {
    if (!SecureUrls.isSecure(issuer)) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "oidc-issuer must be an https URL, or an http URL on loopback",
          "Issuer",
          issuer);
    }
    if (audience.isEmpty() || userClaim.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG, "oidc-issuer needs oidc-audience and oidc-user-claim");
    }
  }
}
