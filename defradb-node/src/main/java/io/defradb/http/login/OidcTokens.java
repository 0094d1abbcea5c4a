package io.defradb.http.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.BadJWSException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Credentials;
import io.defradb.identity.BearerTokens;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Verifies the access tokens of an OpenID provider. Safe for use by many threads. */
final class OidcTokens {
  /** A key that the provider has withdrawn is accepted for at most this time. */
  private static final Duration KEYS_CACHED = Duration.ofMinutes(5);

  /** How long the cached keys are used while the provider is unavailable. */
  private static final Duration OUTAGE_MAX = Duration.ofHours(24);

  /** Tokens with unknown key IDs cause at most two downloads in this time. */
  private static final Duration DOWNLOAD_INTERVAL = Duration.ofSeconds(10);

  private static final Duration DOWNLOAD_WAIT_MAX = Duration.ofSeconds(5);

  private final OidcSettings settings;
  private final OidcKeyRetriever retriever;
  private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

  OidcTokens(OidcSettings settings) {
    this(settings, KEYS_CACHED, DOWNLOAD_INTERVAL);
  }

  OidcTokens(OidcSettings settings, Duration keysCached, Duration downloadInterval) {
    this.settings = settings;
    this.retriever = new OidcKeyRetriever(settings);
    JWKSource<SecurityContext> keys =
        JWKSourceBuilder.<SecurityContext>create(retriever.discoveryUrl(), retriever)
            .cache(keysCached.toMillis(), DOWNLOAD_WAIT_MAX.toMillis())
            .refreshAheadCache(false)
            .rateLimited(downloadInterval.toMillis())
            .outageTolerant(OUTAGE_MAX.toMillis())
            .build();
    Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
    algorithms.addAll(List.of(JWSAlgorithm.ES256, JWSAlgorithm.ES384, JWSAlgorithm.ES512));
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(algorithms, keys));
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(
            JOSEObjectType.JWT,
            new JOSEObjectType("at+jwt"),
            new JOSEObjectType("application/at+jwt"),
            null));
    processor.setJWTClaimsSetVerifier((claims, context) -> {}); // see login, which names the cause
  }

  /**
   * Verifies a token.
   *
   * @return {@code null} if it does not claim to be from the provider
   * @throws DefraException FORBIDDEN; BUSY if its key is unknown and cannot be fetched now
   */
  @Nullable Login verify(String token, Instant now) {
    try {
      SignedJWT jwt = SignedJWT.parse(token);
      if (!settings.issuer().equals(jwt.getJWTClaimsSet().getIssuer())) {
        return null;
      }
      return login(processor.process(jwt, null), now);
    } catch (ParseException notOfProvider) {
      return null;
    } catch (KeySourceException unavailable) {
      throw keysUnavailable();
    } catch (BadJWSException | JOSEException forged) {
      throw Login.wrong();
    } catch (BadJOSEException withoutKey) {
      throw retriever.isFailing() ? keysUnavailable() : Login.wrong();
    }
  }

  private static DefraException keysUnavailable() {
    return new DefraException(
        ErrorCode.BUSY,
        "the token's key is unknown, and the keys of the OpenID provider cannot be fetched now");
  }

  private Login login(JWTClaimsSet claims, Instant now) {
    if (!claims.getAudience().contains(settings.audience())) {
      throw Login.unfit("the token's audience is not " + settings.audience());
    }
    if (claims.getExpirationTime() == null) {
      throw Login.unfit("the token does not expire");
    }
    Duration validFor = Login.remaining("token", claims.getExpirationTime().toInstant(), now);
    if (claims.getNotBeforeTime() != null
        && claims.getNotBeforeTime().toInstant().isAfter(now.plus(BearerTokens.CLOCK_SKEW))) {
      throw Login.unfit("the token is not yet valid");
    }
    if (settings.userClaim().equals("email")
        && !String.valueOf(claims.getClaim("email_verified")).equals("true")) {
      throw Login.unfit("the provider has not verified the token's email");
    }
    return new Login(
        Login.principal("oidc", claim(claims, settings.userClaim())),
        Credentials.OIDC,
        roles(claim(claims, settings.rolesClaim())),
        validFor,
        null);
  }

  /** Returns the claim of that name, or else the value at that path of names. */
  private static @Nullable Object claim(JWTClaimsSet claims, String name) {
    if (claims.getClaim(name) != null) {
      return claims.getClaim(name);
    }
    Object value = claims.getClaims();
    for (String step : name.split("\\.", -1)) {
      value = value instanceof Map<?, ?> object ? object.get(step) : null;
    }
    return value;
  }

  /** Reads a list of names, or names that blanks separate, as in the claim {@code scope}. */
  private static Set<String> roles(@Nullable Object claim) {
    List<?> names =
        claim instanceof String text
            ? List.of(text.split(" ", -1))
            : claim instanceof List<?> list ? list : List.of();
    return names.stream()
        .filter(String.class::isInstance)
        .map(String.class::cast)
        .collect(Collectors.toSet());
  }
}
