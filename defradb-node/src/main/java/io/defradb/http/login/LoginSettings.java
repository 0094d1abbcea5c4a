package io.defradb.http.login;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How callers of the HTTP API log in.
 *
 * @param isRequired whether anonymous callers are rejected, and roles restrict the others
 * @param tokenLifetimeMax how far in the future a token may expire; zero = no limit
 * @param oidc {@code null} = no OpenID provider
 * @param clientAuthorities a PEM file with the issuers of client certificates; {@code null} = none
 */
public record LoginSettings(
    boolean isRequired,
    Duration tokenLifetimeMax,
    @Nullable OidcSettings oidc,
    @Nullable Path clientAuthorities) {
  /** Serves anonymous callers, and accepts tokens and API keys. */
  public static final LoginSettings OPTIONAL = new LoginSettings(false, Duration.ZERO, null, null);
}
