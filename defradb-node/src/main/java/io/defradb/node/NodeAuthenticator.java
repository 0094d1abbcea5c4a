package io.defradb.node;

import io.defradb.acp.Principal;
import io.defradb.http.Authenticator;
import io.defradb.identity.BearerTokens;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates an HTTP request to the node by the bearer token in its {@code Authorization}
 * header. The word {@code Bearer} is optional.
 *
 * @param nodeDid DID of the node itself; {@code null} = none
 */
record NodeAuthenticator(InstantSource clock, @Nullable String nodeDid) implements Authenticator {
  private static final String PREFIX = "Bearer ";

  @Override
  public Principal authenticate(@Nullable String authorization, String host) {
    if (authorization == null || authorization.isEmpty()) {
      return Principal.ANONYMOUS;
    }
    String token =
        authorization.startsWith(PREFIX) ? authorization.substring(PREFIX.length()) : authorization;
    String did = BearerTokens.verify(token, host, clock.instant()).did();
    return new Principal(did, Objects.equals(did, nodeDid));
  }
}
