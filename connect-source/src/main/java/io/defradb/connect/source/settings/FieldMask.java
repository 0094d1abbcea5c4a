package io.defradb.connect.source.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.apache.kafka.common.config.types.Password;

/** Replaces the text of a value before it leaves the connector. Immutable. */
public sealed interface FieldMask {
  String apply(String text);

  /** Replaces every value by the same number of asterisks. */
  record Asterisks(int length) implements FieldMask {
    @Override
    public String apply(String text) {
      return "*".repeat(length);
    }
  }

  /** Keeps the first characters of a string. */
  record Truncation(int length) implements FieldMask {
    @Override
    public String apply(String text) {
      return text.codePointCount(0, text.length()) <= length
          ? text
          : text.substring(0, text.offsetByCodePoints(0, length));
    }
  }

  /**
   * Replaces a value by the same digest as Debezium does, so that the topics of both can be joined.
   *
   * @param isSerialized whether the string's Java serialization is hashed, as in Debezium's first
   *     version of the setting
   */
  record Hash(String algorithm, Password salt, boolean isSerialized) implements FieldMask {
    @Override
    public String apply(String text) {
      MessageDigest digest = digest();
      digest.update(salt.value().getBytes(UTF_8));
      return HexFormat.of()
          .formatHex(digest.digest(isSerialized ? serialize(text) : text.getBytes(UTF_8)));
    }

    /** Throws IllegalArgumentException if Java lacks the algorithm. */
    MessageDigest digest() {
      try {
        return MessageDigest.getInstance(algorithm);
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalArgumentException("names no digest of Java, such as SHA-256", e);
      }
    }

    private static byte[] serialize(String text) {
      var bytes = new ByteArrayOutputStream();
      try (var out = new ObjectOutputStream(bytes)) {
        out.writeObject(text);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes.toByteArray();
    }
  }
}
