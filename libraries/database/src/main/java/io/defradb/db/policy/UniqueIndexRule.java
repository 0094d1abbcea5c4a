package io.defradb.db.policy;

import io.defradb.db.Transaction;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.marker.Eviction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import java.util.UUID;

/** Rejects a new unique index that could not see all documents of its collection. */
public final class UniqueIndexRule {
  static final String REASON =
      "a unique index cannot see evicted documents: declare a @key instead, or only cut the history";

  private UniqueIndexRule() {}

  /** Throws UNSUPPORTED if the collection evicts documents, or has evicted some. */
  public static void require(Transaction transaction, CollectionVersion collection) {
    RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
    if ((policy != null && policy.evicts()) || hasEvicted(transaction, collection)) {
      throw new DefraException(ErrorCode.UNSUPPORTED, REASON, "Collection", collection.name());
    }
  }

  private static boolean hasEvicted(Transaction transaction, CollectionVersion collection) {
    try (Cursor markers =
        transaction
            .markers()
            .evictions(collection.collectionId(), DocumentKey.docId(new UUID(0, 0)), null)) {
      while (markers.next()) {
        if (!Eviction.decode(markers.value()).heads().isEmpty()) { // a truncation leaves no heads
          return true;
        }
      }
    }
    return false;
  }
}
