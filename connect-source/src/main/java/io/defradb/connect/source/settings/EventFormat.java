package io.defradb.connect.source.settings;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parsed settings for the content of the Kafka source's change events, such as the encoding of
 * binary values and the handling of oversized events. Immutable.
 *
 * @param binary encoding of Blob values
 * @param usesConnectTimeTypes whether a DateTime is sent as Connect's Timestamp instead of its text
 * @param areNamesOfAvro whether schema names only contain characters that Avro allows
 * @param oversize handling of oversized events
 * @param areHeadersExtended whether each record identifies its sender
 * @param namesGroup whether the {@code source} of an event has its group of hubs
 * @param isFolded whether the commits of a document in one transaction give one event
 * @param keys fields that are the key of records
 * @param masks fields whose values are replaced
 * @param logicalTyping {@code null} if logical types are ignored
 */
public record EventFormat(
    Binary binary,
    boolean usesConnectTimeTypes,
    boolean areNamesOfAvro,
    boolean areHeadersExtended,
    boolean namesGroup,
    Oversize oversize,
    boolean isFolded,
    KeyColumns keys,
    FieldMasks masks,
    @Nullable LogicalTyping logicalTyping) {
  private static final Pattern INVALID_IN_AVRO = Pattern.compile("[^A-Za-z0-9_.]");
  private static final Pattern LEADING_DIGIT = Pattern.compile("(^|\\.)(?=[0-9])");

  /**
   * The handling of oversized events.
   *
   * @param bytesMax approximate limit for both images together; see {@link Mode#hasThreshold}
   */
  public record Oversize(Mode mode, long bytesMax) {
    /** The actions for an oversized event; {@code CLAIM} sends it without its largest values. */
    public enum Mode {
      AUTO,
      SEND,
      FAIL,
      CLAIM;

      /** Returns whether the mode has a limit of its own, in addition to the producer's. */
      public boolean hasThreshold() {
        return this == FAIL || this == CLAIM;
      }
    }
  }

  /** The encodings of a value that the node returns in hexadecimal. */
  public enum Binary {
    HEX,
    BYTES,
    BASE64,
    BASE64_URL_SAFE;

    /** Returns a string or a byte array. */
    public Object of(String hex) {
      return switch (this) {
        case HEX -> hex;
        case BYTES -> bytes(hex);
        case BASE64 -> Base64.getEncoder().encodeToString(bytes(hex));
        case BASE64_URL_SAFE -> Base64.getUrlEncoder().encodeToString(bytes(hex));
      };
    }

    /** Returns whether {@link #of} keeps a value, which is not so if it has to guess the bytes. */
    public boolean keeps(String hex) {
      return this == HEX || (hex.length() % 2 == 0 && hex.chars().allMatch(HexFormat::isHexDigit));
    }

    /**
     * Decodes hexadecimal digits. The node also accepts an odd number; the first byte then has one
     * digit. A peer may have written a text without digits, which must not stop the stream: it is
     * returned as UTF-8.
     */
    private static byte[] bytes(String hex) {
      try {
        return HexFormat.of().parseHex(hex.length() % 2 == 0 ? hex : "0" + hex);
      } catch (IllegalArgumentException e) {
        return hex.getBytes(StandardCharsets.UTF_8);
      }
    }
  }

  /** Returns the schema name to use for {@code name}. */
  public String schemaName(String name) {
    return areNamesOfAvro
        ? LEADING_DIGIT.matcher(INVALID_IN_AVRO.matcher(name).replaceAll("_")).replaceAll("$1_")
        : name;
  }
}
