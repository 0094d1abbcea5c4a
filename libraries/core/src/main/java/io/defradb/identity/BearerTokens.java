package io.defradb.identity;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PublicKey;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates and verifies bearer tokens: JWTs whose subject is the signer's public key. A rejected
 * token is {@code FORBIDDEN}, with the Go node's messages.
 */
public final class BearerTokens {
  /** The lifetime of tokens that clients create. */
  public static final Duration LIFETIME = Duration.ofMinutes(15);

  /** How far the clock of a token's creator may be ahead. */
  public static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  /**
   * The claim with a second token of the same identity, which only a SourceHub chain accepts. The
   * chain publishes the tokens that it gets, and its readers must not act for the identity.
   */
  public static final String CHAIN_TOKEN = "chain_token";

  private static final String NODE = "node";
  private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

  /** The end of the year 9999, in seconds since 1970. */
  private static final double SECONDS_MAX = 253_402_300_799.0;

  private static final int CHARACTERS_MAX = 16 * 1024;

  private BearerTokens() {}

  /**
   * The content of a valid token.
   *
   * @param expires {@code null} = never
   * @param node the claim that restricts the token to one node; {@code null} = none
   */
  public record Verified(
      PublicIdentity identity, @Nullable Instant expires, @Nullable String node) {}

  /**
   * Returns the value of an {@code Authorization} header. Blanks around the token, such as the line
   * end of its file, are left out. An HTTP client would quote the token in its own error.
   *
   * @throws DefraException INVALID_ARGUMENT if a header cannot have the token
   */
  public static String header(String token) {
    String text = token.strip();
    if (text.isEmpty() || !text.chars().allMatch(it -> it >= ' ' && it <= '~')) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the secret is neither an API key nor a token: it must be one line of ASCII characters");
    }
    return "Bearer " + text;
  }

  /**
   * Creates a signed token.
   *
   * @param audience host and port of the node, in lower case
   */
  public static String mint(Identity identity, String audience, Instant now, Duration lifetime) {
    return mint(identity, audience, now, lifetime, null);
  }

  /**
   * Creates a signed token that can also authorize an account.
   *
   * @param authorizedAccount a SourceHub account that may act for the identity; null for none
   */
  public static String mint(
      Identity identity,
      String audience,
      Instant now,
      Duration lifetime,
      @Nullable String authorizedAccount) {
    return sign(identity, claims(identity, audience, now, lifetime, authorizedAccount, ""));
  }

  /**
   * Creates a signed token that can be restricted to one node. With an account, it contains a
   * {@link #CHAIN_TOKEN}.
   *
   * @param node the node's DID, empty for a node without an identity, or the address on which it
   *     listens; null for any node that is reached under {@code audience}
   */
  public static String mint(
      Identity identity,
      String audience,
      Instant now,
      Duration lifetime,
      @Nullable String authorizedAccount,
      @Nullable String node) {
    var extensions = new StringBuilder();
    if (authorizedAccount != null) {
      String forChain = chainToken(identity, now, lifetime, authorizedAccount);
      extensions.append(",\"" + CHAIN_TOKEN + "\":").append(quote(forChain));
    }
    if (node != null) {
      extensions.append(",\"" + NODE + "\":").append(quote(node));
    }
    return sign(
        identity,
        claims(identity, audience, now, lifetime, authorizedAccount, extensions.toString()));
  }

  /** Creates a token without the audience and the key that every node requires. */
  private static String chainToken(
      Identity identity, Instant now, Duration lifetime, String account) {
    return sign(
        identity,
        "{\"authorized_account\":"
            + quote(account)
            + ",\"exp\":"
            + now.plus(lifetime).getEpochSecond()
            + ",\"iat\":"
            + now.getEpochSecond()
            + ",\"iss\":\""
            + identity.did()
            + "\"}");
  }

  private static String claims(
      Identity identity,
      String audience,
      Instant now,
      Duration lifetime,
      @Nullable String authorizedAccount,
      String extensions) {
    KeyType type = identity.privateKey().type();
    var claims = new StringBuilder("{\"aud\":[").append(quote(audience)).append(']');
    if (authorizedAccount != null) {
      claims.append(",\"authorized_account\":").append(quote(authorizedAccount));
    }
    return claims
        .append(extensions)
        .append(",\"exp\":")
        .append(now.plus(lifetime).getEpochSecond())
        .append(",\"iat\":")
        .append(now.getEpochSecond())
        .append(",\"iss\":\"")
        .append(identity.did())
        .append("\",\"key_type\":\"")
        .append(type.word())
        .append("\",\"nbf\":")
        .append(now.getEpochSecond())
        .append(",\"sub\":\"")
        .append(identity.privateKey().publicKey().text())
        .append("\"}")
        .toString();
  }

  private static String sign(Identity identity, String claims) {
    String header =
        "{\"alg\":\"" + identity.privateKey().type().algorithm() + "\",\"typ\":\"JWT\"}";
    String signed =
        encode(header.getBytes(StandardCharsets.UTF_8))
            + "."
            + encode(claims.getBytes(StandardCharsets.UTF_8));
    return signed + "." + encode(identity.privateKey().signCompact(ascii(signed)));
  }

  /**
   * Verifies a token and returns the identity that signed it.
   *
   * @param audience the request's Host header in lower case; a claim with the prefix {@code
   *     http://} or {@code https://} matches, too
   */
  public static PublicIdentity verify(String token, String audience, Instant now) {
    return read(token, audience, now).identity();
  }

  /**
   * Verifies a token like {@link #verify} and returns its content.
   *
   * @throws UnfitTokenException if the signature is right, but the time or the audience is not
   */
  public static Verified read(String token, String audience, Instant now) {
    String[] parts = token.split("\\.", -1);
    if (parts.length != 3 || token.length() > CHARACTERS_MAX) {
      throw forbidden("invalid JWT");
    }
    readObject(parts[0], "invalid jws message: failed to parse JOSE headers: EOF");
    Map<String, @Nullable Object> claims = readObject(parts[1], "invalid JWT");
    PublicKey key = key(claims);
    if (key.type() == KeyType.SECP256R1) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "unsupported key type", "KeyType", key.type().word());
    }
    byte[] signed = ascii(parts[0] + "." + parts[1]);
    if (!key.verifiesCompact(signed, decode(parts[2], "invalid JWT"))) {
      throw forbidden("could not verify message using any of the signatures or keys");
    }
    checkTimes(claims, now);
    checkAudience(claims, audience);
    Double expires = seconds(claims, "exp");
    return new Verified(
        PublicIdentity.of(key),
        expires == null ? null : instant(expires),
        claims.get(NODE) instanceof String node ? node : null);
  }

  private static PublicKey key(Map<String, @Nullable Object> claims) {
    Object keyType = claims.get("key_type");
    if (keyType == null) {
      throw forbidden("missing key type in token");
    }
    if (!(keyType instanceof String word)) {
      throw forbidden("key type claim must be a string");
    }
    Object subject = claims.getOrDefault("sub", "");
    if (!(subject instanceof String hex)) {
      throw forbidden("invalid JWT");
    }
    try {
      return PublicKey.parse(KeyType.byWord(word), hex);
    } catch (DefraException e) {
      throw new DefraException(ErrorCode.FORBIDDEN, e.text(), e.context(), e.getCause());
    }
  }

  private static void checkTimes(Map<String, @Nullable Object> claims, Instant now) {
    long second = now.getEpochSecond();
    Double expires = seconds(claims, "exp");
    if (expires != null && second >= expires) {
      throw new UnfitTokenException(
          "\"exp\" not satisfied",
          "the token expired at "
              + instant(expires)
              + ", and the node's clock shows "
              + Instant.ofEpochSecond(second));
    }
    for (String name : List.of("iat", "nbf")) {
      Double from = seconds(claims, name);
      if (from != null && second + CLOCK_SKEW.toSeconds() < Math.floor(from)) {
        throw new UnfitTokenException(
            "\"" + name + "\" not satisfied",
            "the token is not yet valid: it begins at "
                + instant(from)
                + ", and the node's clock shows "
                + Instant.ofEpochSecond(second));
      }
    }
  }

  private static Instant instant(double seconds) {
    double bounded = Math.max(0, Math.min(Math.ceil(seconds), SECONDS_MAX));
    return Instant.ofEpochSecond((long) bounded);
  }

  private static @Nullable Double seconds(Map<String, @Nullable Object> claims, String name) {
    Object value = claims.get(name);
    if (value == null || value instanceof Double) {
      return (Double) value;
    }
    throw forbidden("invalid JWT");
  }

  private static void checkAudience(Map<String, @Nullable Object> claims, String audience) {
    Object given = claims.get("aud");
    if (given == null) {
      throw forbidden("claim \"aud\" not found");
    }
    List<?> audiences = given instanceof List<?> list ? list : List.of(given);
    if (!audiences.contains(audience)
        && !audiences.contains("http://" + audience)
        && !audiences.contains("https://" + audience)) {
      throw new UnfitTokenException(
          "\"aud\" not satisfied", "the token's audience is not " + audience);
    }
  }

  private static Map<String, @Nullable Object> readObject(String part, String message) {
    try {
      return JoseJson.parseObject(decode(part, message));
    } catch (IOException e) {
      throw forbidden(message);
    }
  }

  private static byte[] decode(String part, String message) {
    try {
      return Base64.getUrlDecoder().decode(part);
    } catch (IllegalArgumentException e) {
      throw forbidden(message);
    }
  }

  private static String encode(byte[] bytes) {
    return ENCODER.encodeToString(bytes);
  }

  private static String quote(String value) {
    return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(value)) + '"';
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static DefraException forbidden(String text) {
    return new DefraException(ErrorCode.FORBIDDEN, text);
  }
}
