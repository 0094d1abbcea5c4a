package io.defradb.http.login;

import io.defradb.api.PublicApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How callers of the HTTP API log in.
 *
 * @param isRequired whether callers on this machine need a login, too, and are restricted to their
 *     roles
 * @param tokenLifetimeMax how far in the future a token may expire; zero = no limit
 * @param oidc {@code null} = no OpenID provider
 * @param clientAuthorities a PEM file with the issuers of client certificates; {@code null} = none
 * @param trustedProxies the addresses or networks, such as {@code 10.0.0.0/8}, whose headers {@code
 *     X-Forwarded-For} and {@code X-Forwarded-Proto} are believed
 * @param allowsAnonymous whether callers on other machines are served like those on this machine
 * @param administratorKey the API key that administers a node without an owner; {@code null} = the
 *     node creates it when other machines can call
 */
@PublicApi
public record LoginSettings(
    boolean isRequired,
    Duration tokenLifetimeMax,
    @Nullable OidcSettings oidc,
    @Nullable Path clientAuthorities,
    List<String> trustedProxies,
    boolean allowsAnonymous,
    @Nullable String administratorKey) {
  /** Serves anonymous callers on this machine, and accepts tokens and API keys. */
  public static final LoginSettings OPTIONAL =
      new LoginSettings(false, Duration.ZERO, null, null, List.of(), false, null);

  /** Throws INVALID_CONFIG if a proxy is neither an address nor a network. */
  public LoginSettings {
    trustedProxies = List.copyOf(trustedProxies);
    trustedProxies.forEach(TrustedProxies::parse);
  }

  /** Returns whether a caller needs a login, and is restricted to its roles. */
  public boolean isRequiredOf(boolean isLocal) {
    return isRequired || !(isLocal || allowsAnonymous);
  }

  /** Does not show the key. */
  @Override
  public String toString() {
    return "LoginSettings[isRequired=" + isRequired + ", allowsAnonymous=" + allowsAnonymous + "]";
  }
}
