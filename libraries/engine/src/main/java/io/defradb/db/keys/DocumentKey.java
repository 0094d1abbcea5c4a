package io.defradb.db.keys;

import io.defradb.db.log.Uuids;
import io.defradb.document.DocId;
import io.defradb.storage.KeyRange;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the key under which a document is stored in the key-value store: its
 * collection's number followed by its document ID.
 *
 * <pre>
 * collection short ID u32be | UUID of the DocID, 16 bytes
 * </pre>
 *
 * The keys have the same order as the texts of the DocIDs.
 */
public final class DocumentKey {
  public static final int UUID_BYTES = Uuids.BYTES;
  private static final String PREFIX = Uuids.PREFIX;
  private static final int BYTES = 4 + UUID_BYTES;

  private DocumentKey() {}

  /** Returns the key, or {@code null} if the DocID is not in canonical form. */
  public static byte @Nullable [] of(int collection, DocId docId) {
    byte[] uuid = uuid(docId);
    return uuid == null ? null : ByteBuffer.allocate(BYTES).putInt(collection).put(uuid).array();
  }

  /** Returns the 16 bytes of a DocID, or {@code null} if it is not in canonical form. */
  public static byte @Nullable [] uuid(DocId docId) {
    return Uuids.of(docId);
  }

  public static KeyRange range(int collection) {
    return KeyRange.prefix(prefix(collection));
  }

  /** Returns the range of all documents of the collection after {@code after}. */
  public static KeyRange rangeAfter(int collection, DocId after) {
    KeyRange all = range(collection);
    byte[] key = of(collection, after);
    if (key == null) {
      // No document has this DocID: begin at the first key that is not below it.
      return new KeyRange(firstNotBelow(collection, after), all.to());
    }
    return new KeyRange(ByteBuffer.allocate(BYTES + 1).put(key).array(), all.to());
  }

  /**
   * Returns the range of the documents from {@code from}, inclusive, to {@code to}, exclusive.
   *
   * @param to {@code null} = the end of the collection
   */
  public static KeyRange range(int collection, DocId from, @Nullable DocId to) {
    return new KeyRange(
        start(collection, from), to == null ? range(collection).to() : start(collection, to));
  }

  private static byte[] start(int collection, DocId docId) {
    byte[] key = of(collection, docId);
    return key == null ? firstNotBelow(collection, docId) : key;
  }

  public static int collection(byte[] key) {
    return ByteBuffer.wrap(key).getInt();
  }

  public static DocId docId(byte[] key) {
    return docId(key, key.length - UUID_BYTES);
  }

  public static DocId docId(byte[] bytes, int offset) {
    return Uuids.docId(bytes, offset);
  }

  public static DocId docId(UUID uuid) {
    return Uuids.docId(uuid);
  }

  /** Returns the prefix of all document keys of a collection; it is not a key itself. */
  public static byte[] prefix(int collection) {
    return ByteBuffer.allocate(4).putInt(collection).array();
  }

  private static byte[] firstNotBelow(int collection, DocId after) {
    String text = after.text();
    if (text.compareTo(PREFIX) <= 0) {
      return prefix(collection);
    }
    if (!text.startsWith(PREFIX)) {
      return prefix(collection + 1);
    }
    String digits = text.substring(PREFIX.length()).replaceAll("[^0-9a-f].*", "");
    String even = digits.substring(0, Math.min(digits.length() & ~1, 2 * UUID_BYTES));
    byte[] known = HexFormat.of().parseHex(even);
    return ByteBuffer.allocate(4 + known.length).putInt(collection).put(known).array();
  }
}
