package io.defradb.db.retention.policy;

import io.defradb.db.Transaction;
import io.defradb.db.policy.EvictionLimits;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;

/** Rejects a new unique index or key that could not see all documents of its collection. */
public final class UniqueIndexRule {
  private UniqueIndexRule() {}

  /** Throws UNSUPPORTED if the collection evicts documents, or has evicted some. */
  public static void require(Transaction transaction, CollectionVersion collection) {
    RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
    if ((policy != null && policy.evicts())
        || new Forgotten(transaction, collection).lacksEvicted()) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED, EvictionLimits.UNIQUE_INDEX, "Collection", collection.name());
    }
  }

  /** Throws UNSUPPORTED if documents are evicted, unless their keys are never written again. */
  public static void requireForKey(Transaction transaction, CollectionVersion collection) {
    var forgotten = new Forgotten(transaction, collection);
    if (!forgotten.isWriteOnce() && forgotten.lacksEvicted()) {
      throw new DefraException(
          ErrorCode.UNSUPPORTED,
          "a new @key cannot see evicted documents, so a write of their keys would create them again. Remove the retention policy and bring them back with `p2p document sync --filter`, or choose write-once if none is written again",
          "Collection",
          collection.name());
    }
  }
}
