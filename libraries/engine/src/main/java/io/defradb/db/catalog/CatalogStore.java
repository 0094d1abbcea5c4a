package io.defradb.db.catalog;

import io.defradb.db.keys.ColumnFamilies;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.json.CollectionVersionCodec;
import io.defradb.schema.json.RepeatedVersionDecoder;
import io.defradb.storage.Cursor;
import io.defradb.storage.KeyRange;
import io.defradb.storage.Snapshot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/**
 * Loads the schema catalog (the definitions of all collections) from the key-value store, and
 * encodes its keys and values.
 *
 * <pre>
 * system: 'v' version ID     -> number u32be | description
 *         'c' collection ID  -> short ID u32be
 *         'c' collection ID | ~ | short ID  -> short ID u32be | last seq before its removal u64be
 *         'i' collection ID  -> greatest index ID ever given u32be
 *         'g'                -> generation u64be
 *         'h' collection ID  -> heads of the collection's own chain
 * </pre>
 */
public final class CatalogStore {
  private static final byte[] GENERATION = {'g'};

  /** Follows the ID of a removed collection, whose number is never assigned again. */
  private static final char REMOVED = '~';

  private static final CollectionVersionCodec CODEC = new CollectionVersionCodec();

  private CatalogStore() {}

  /** Returns the key that every change of the catalog writes, for the conflict check. */
  public static byte[] generationKey() {
    return GENERATION.clone();
  }

  public static CatalogState load(Snapshot snapshot) {
    Map<String, CollectionVersion> versions = new HashMap<>();
    Map<String, Integer> numbers = new HashMap<>();
    Map<String, Integer> shortIds = new HashMap<>();
    Map<String, Long> removedUpTo = new HashMap<>();
    var decoder = new RepeatedVersionDecoder();
    int lastShortId = 0;
    long generation = 1;
    try (Cursor cursor = snapshot.cursor(ColumnFamilies.SYSTEM, KeyRange.ALL, false)) {
      while (cursor.next()) {
        byte[] key = cursor.key();
        String id = new String(key, 1, key.length - 1, StandardCharsets.US_ASCII);
        ByteBuffer value = ByteBuffer.wrap(cursor.value());
        switch (key[0]) {
          case 'v' -> {
            numbers.put(id, value.getInt());
            byte[] description = new byte[value.remaining()];
            value.get(description);
            versions.put(id, decoder.decode(description));
          }
          case 'c' -> {
            int shortId = value.getInt();
            lastShortId = Math.max(lastShortId, shortId);
            if (value.hasRemaining()) {
              String removed = id.substring(0, id.lastIndexOf(REMOVED));
              removedUpTo.merge(removed, value.getLong(), Math::max);
            } else {
              shortIds.put(id, shortId);
            }
          }
          case 'g' -> generation = value.getLong();
          case 'i', 'h', 'f' -> {
            continue; // read where they are needed; 'f' by db.upgrade
          }
          default -> throw new DefraException(ErrorCode.CORRUPT, "the stored catalog is damaged");
        }
      }
    }
    return CatalogState.of(generation, versions, numbers, shortIds, lastShortId, removedUpTo);
  }

  static byte[] versionKey(String versionId) {
    return key('v', versionId);
  }

  static byte[] version(int number, CollectionVersion version) {
    byte[] description = CODEC.encode(version);
    return ByteBuffer.allocate(4 + description.length).putInt(number).put(description).array();
  }

  static byte[] collectionKey(String collectionId) {
    return key('c', collectionId);
  }

  static byte[] removedKey(String collectionId, int shortId) {
    return key('c', collectionId + REMOVED + shortId);
  }

  static byte[] removed(int shortId, long lastSeq) {
    return ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(shortId).putLong(lastSeq).array();
  }

  static byte[] indexIdKey(String collectionId) {
    return key('i', collectionId);
  }

  public static byte[] collectionHeadsKey(String collectionId) {
    return key('h', collectionId);
  }

  static byte[] number(int number) {
    return ByteBuffer.allocate(4).putInt(number).array();
  }

  private static byte[] key(char kind, String id) {
    byte[] text = id.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(1 + text.length).put((byte) kind).put(text).array();
  }
}
