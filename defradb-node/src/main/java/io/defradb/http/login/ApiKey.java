package io.defradb.http.login;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A stored API key. Its holder sends {@code defra_<id>_<secret>}. The secret has 256 random bits,
 * so a fast hash protects it.
 *
 * @param name keys with the same name act as the same principal
 * @param hash the SHA-256 of all that the holder sends
 * @param expires {@code null} = never
 */
public record ApiKey(
    String id,
    String name,
    Set<String> roles,
    Bytes hash,
    Instant created,
    @Nullable Instant expires) {
  private static final String PREFIX = "defra_";
  private static final int ID_BYTES = 8;
  private static final int SECRET_BYTES = 32;
  private static final int VERSION = 1;

  /** A new key with the text that its holder sends, which is not stored. */
  public record Issued(ApiKey key, String text) {
    @Override
    public String toString() {
      return key.toString();
    }
  }

  public ApiKey {
    roles = Collections.unmodifiableSet(new TreeSet<>(roles));
  }

  /** Creates a key. */
  public static Issued issue(
      String name, Set<String> roles, Instant now, @Nullable Instant expires, SecureRandom random) {
    String text = newText(random);
    return new Issued(of(text, name, roles, now, expires), text);
  }

  /** Returns the text of a new key. */
  public static String newText(SecureRandom random) {
    return PREFIX + hex(random, ID_BYTES) + "_" + hex(random, SECRET_BYTES);
  }

  /** Returns whether a text has the form of {@link #newText}. */
  public static boolean isWellFormed(String text) {
    return text.matches(
        PREFIX + "[0-9a-f]{%s}_[0-9a-f]{%s}".formatted(2 * ID_BYTES, 2 * SECRET_BYTES));
  }

  /** Returns the key for a well-formed text. */
  public static ApiKey of(
      String text, String name, Set<String> roles, Instant now, @Nullable Instant expires) {
    String id = Objects.requireNonNull(idOf(text));
    return new ApiKey(id, name, roles, Bytes.wrap(hash(text)), now, expires);
  }

  private static String hex(SecureRandom random, int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private static byte[] hash(String text) {
    return Sha256.hash(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the ID in the text of a key; {@code null} for any other token. */
  public static @Nullable String idOf(String token) {
    int end = PREFIX.length() + 2 * ID_BYTES;
    return token.startsWith(PREFIX) && token.length() > end
        ? token.substring(PREFIX.length(), end)
        : null;
  }

  /** Returns whether the key has not expired at a time. */
  public boolean isValid(Instant now) {
    return expires == null || expires.isAfter(now);
  }

  boolean matches(String token) {
    return MessageDigest.isEqual(hash.unsafeArray(), hash(token));
  }

  /** Returns the name under which relationships and the audit log know the holder. */
  public String principal() {
    return "did:apikey:" + name;
  }

  byte[] encode() {
    var out = new ByteSink().octet(VERSION).text(name).prefixed(hash);
    out.varint(created.toEpochMilli())
        .varint(expires == null ? 0 : expires.toEpochMilli())
        .varint(roles.size());
    roles.forEach(out::text);
    return out.toBytes();
  }

  static ApiKey decode(String id, byte[] stored) {
    var in = new ByteSource(stored);
    if (in.octet() != VERSION) {
      throw ByteSource.corrupt(null);
    }
    String name = in.text();
    Bytes hash = in.prefixed();
    Instant created = Instant.ofEpochMilli(in.varint());
    long expires = in.varint();
    return new ApiKey(
        id,
        name,
        Set.copyOf(in.list(ByteSource::text)),
        hash,
        created,
        expires == 0 ? null : Instant.ofEpochMilli(expires));
  }
}
