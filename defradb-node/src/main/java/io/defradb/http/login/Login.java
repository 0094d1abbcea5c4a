package io.defradb.http.login;

import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.UnfitTokenException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A caller that has proved its name.
 *
 * @param kind {@code token}, {@code api-key}, {@code oidc} or {@code certificate}
 * @param roles the roles that come with the credentials, without those granted to the principal
 * @param validFor {@code null} = unlimited
 * @param keyId the ID of the API key; {@code null} for other kinds
 */
record Login(
    Principal principal,
    String kind,
    Set<String> roles,
    @Nullable Duration validFor,
    @Nullable String keyId) {
  private static final int NAME_CHARACTERS_MAX = 200;

  /**
   * Returns the principal for a name that another party has certified. It has the form of a DID, so
   * that relationships can name it.
   */
  static Principal principal(String method, @Nullable Object name) {
    if (!(name instanceof String text)
        || text.isEmpty()
        || text.length() > NAME_CHARACTERS_MAX
        || text.chars().anyMatch(Character::isISOControl)) {
      throw unfit("the login has no usable name");
    }
    return new Principal("did:" + method + ":" + text);
  }

  /** Returns the time until credentials expire, and throws if they have expired. */
  static Duration remaining(String credentials, Instant expires, Instant now) {
    if (!expires.isAfter(now)) {
      throw unfit("the " + credentials + " expired at " + expires);
    }
    return Duration.between(now, expires);
  }

  /** Creates the error for genuine credentials that are not valid now or here. */
  static UnfitTokenException unfit(String explanation) {
    return new UnfitTokenException(explanation, explanation);
  }

  static DefraException wrong() {
    return new DefraException(ErrorCode.FORBIDDEN, "wrong credentials");
  }
}
