package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.LooseMultibase;
import io.defradb.text.Quotation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Derives a document's ID (DocID) from its initial content, and parses and validates the text of
 * such IDs.
 */
public final class DocIds {
  /** The smallest DocID, which no document has. */
  public static final DocId ZERO = new DocId("bae-00000000-0000-0000-0000-000000000000");

  private static final long VERSION = 1;
  private static final int VARINT_BYTES_MAX = 10;
  private static final int UUID_CHARS = 36;
  private static final String UUID_URN = "urn:uuid:";
  private static final String PREFIX = "bae-";
  private static final Value.Text ZERO_TIME = new Value.Text("0001-01-01T00:00:00Z");
  private static final Pattern DASHED =
      Pattern.compile(".{8}-.{4}-.{4}-.{4}-.{12}", Pattern.DOTALL);
  private static final Pattern DIGITS = Pattern.compile("[0-9a-fA-F]{32}");
  private static final byte[] NAMESPACE = Bytes.hex("c94acbfadd5340d097f329ce16c333fc").toArray();
  private static final ThreadLocal<MessageDigest> SHA1 = ThreadLocal.withInitial(DocIds::newSha1);

  private DocIds() {}

  /**
   * Derives the DocID of a new document. Nulls in {@code fields} count as absent. Different values
   * give different DocIDs.
   */
  public static DocId derive(Map<String, Value> fields, FieldKinds kinds, String collectionRoot) {
    return hash(documentCbor(fields, kinds), collectionRoot);
  }

  /**
   * Derives the DocID that the Go node gives a document, and that stored documents can have. It
   * differs from that of {@link #derive} if a value {@link #wasAmbiguous}.
   */
  public static DocId deriveFormer(
      Map<String, Value> fields, FieldKinds kinds, String collectionRoot) {
    return hash(documentCbor(fields, kinds, true), collectionRoot);
  }

  /**
   * Returns whether the Go node hashes other values like this one. Of a list that can contain null,
   * it hashes only the length. It hashes the start of year 1 as null in every time zone.
   */
  public static boolean wasAmbiguous(@Nullable FieldKind kind, Value value) {
    if (kind == FieldKind.DATE_TIME) {
      return isZeroTime(value) && !value.equals(ZERO_TIME);
    }
    return kind != null
        && kind.hasNillableElements()
        && value instanceof Value.Items items
        && !items.values().isEmpty();
  }

  private static DocId hash(byte[] document, String collectionRoot) {
    byte[] root = collectionRoot.getBytes(StandardCharsets.US_ASCII);
    byte[] hashed =
        ByteBuffer.allocate(document.length + root.length).put(document).put(root).array();
    return new DocId(PREFIX + uuid5(Cid.of(Cid.RAW, hashed).toString()));
  }

  /** Returns the bytes to hash, without the collection root that is appended to them. */
  public static byte[] documentCbor(Map<String, Value> fields, FieldKinds kinds) {
    return documentCbor(fields, kinds, false);
  }

  static byte[] documentCbor(Map<String, Value> fields, FieldKinds kinds, boolean isFormer) {
    List<Map.Entry<String, Value>> set = new ArrayList<>(fields.size());
    for (Map.Entry<String, Value> field : fields.entrySet()) {
      if (!field.getValue().isNull()) {
        set.add(field);
      }
    }
    set.sort((a, b) -> ValueCbor.KEY_ORDER.compare(a.getKey(), b.getKey()));
    var out = new CborWriter(256);
    out.mapHeader(set.size());
    for (Map.Entry<String, Value> field : set) {
      out.text(field.getKey());
      FieldKind kind = kinds.kindOf(field.getKey());
      Value value = field.getValue();
      boolean isShortened = isFormer && wasAmbiguous(kind, value);
      if (isShortened && value instanceof Value.Items items) {
        out.arrayHeader(items.values().size());
        items.values().forEach(item -> out.mapHeader(0));
      } else if (isShortened || (kind == FieldKind.DATE_TIME && value.equals(ZERO_TIME))) {
        out.nullValue(); // no other value is hashed as null, because null fields are left out
      } else {
        ValueCbor.write(out, value);
      }
    }
    return out.toBytes();
  }

  /** Returns whether a DateTime is the first instant of year 1. */
  private static boolean isZeroTime(Value time) {
    return time instanceof Value.Text text
        && (text.value().startsWith("0001-01-0") || text.value().startsWith("0000-12-3"))
        && DateTimes.compare(text.value(), ZERO_TIME.value()) == 0;
  }

  /** Validates a DocID and returns it unchanged; throws {@code INVALID_DOC_ID}. */
  public static DocId parse(String text) {
    int dash = text.indexOf('-');
    if (dash < 0) {
      throw new DefraException(
          ErrorCode.INVALID_DOC_ID, "malformed document ID, missing either version or cid");
    }
    if (version(text.substring(0, dash)) != VERSION) {
      throw new DefraException(ErrorCode.INVALID_DOC_ID, "invalid document ID version");
    }
    checkUuid(text.substring(dash + 1));
    return new DocId(text);
  }

  /**
   * Validates a UUID in the forms that the Go node accepts: with or without dashes, in braces or as
   * a URN.
   */
  private static void checkUuid(String text) {
    String plain =
        switch (text.length()) {
          case 32, 36 -> text;
          case 34, 38 -> {
            if (!text.startsWith("{") || !text.endsWith("}")) {
              throw malformed("incorrect UUID format in string " + Quotation.of(text));
            }
            yield text.substring(1, text.length() - 1);
          }
          case 41, 45 -> {
            String start = text.substring(0, UUID_URN.length());
            if (!start.equals(UUID_URN)) {
              throw malformed("incorrect UUID format in string " + Quotation.of(start));
            }
            yield text.substring(UUID_URN.length());
          }
          default ->
              throw malformed(
                  "incorrect UUID length " + text.length() + " in string " + Quotation.of(text));
        };
    if (plain.length() == UUID_CHARS && !DASHED.matcher(plain).matches()) {
      throw malformed("incorrect UUID format in string " + Quotation.of(plain));
    }
    String digits = plain.length() == UUID_CHARS ? plain.replace("-", "") : plain;
    if (!DIGITS.matcher(digits).matches()) {
      throw malformed("invalid UUID format");
    }
  }

  private static DefraException malformed(String fault) {
    return new DefraException(ErrorCode.INVALID_DOC_ID, "uuid: " + fault);
  }

  /**
   * Returns the version in a prefix, which is a varint in any multibase encoding; usually {@code
   * bae}.
   */
  private static long version(String prefix) {
    try {
      return prefix.equals("bae") ? VERSION : readVarint(LooseMultibase.decode(prefix));
    } catch (DefraException e) {
      throw new DefraException(ErrorCode.INVALID_DOC_ID, e.text());
    }
  }

  /**
   * Parses a varint, which need not have its shortest form. Only the lowest sixteen bits count, as
   * in the Go node.
   */
  private static long readVarint(byte[] bytes) {
    long value = 0;
    for (int i = 0; i < bytes.length; i++) {
      if (i == VARINT_BYTES_MAX) {
        throw new DefraException(
            ErrorCode.INVALID_DOC_ID, "binary: varint overflows a 64-bit integer");
      }
      value |= (long) (bytes[i] & 0x7f) << (7 * i);
      if (bytes[i] >= 0) {
        return value & 0xffff;
      }
    }
    throw new DefraException(
        ErrorCode.INVALID_DOC_ID, bytes.length == 0 ? "EOF" : "unexpected EOF");
  }

  /** Returns a UUID of version 5 (RFC 4122): SHA-1 over namespace and name. */
  private static UUID uuid5(String name) {
    MessageDigest sha1 = SHA1.get();
    sha1.reset(); // discards the rest of a failed call
    sha1.update(NAMESPACE);
    ByteBuffer bits = ByteBuffer.wrap(sha1.digest(name.getBytes(StandardCharsets.US_ASCII)));
    long high = (bits.getLong() & ~0xf000L) | 0x5000L;
    long low = (bits.getLong() & 0x3fffffffffffffffL) | 0x8000000000000000L;
    return new UUID(high, low);
  }

  private static MessageDigest newSha1() {
    try {
      return MessageDigest.getInstance("SHA-1");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-1", e);
    }
  }
}
