package io.defradb.db.policy;

import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;

/** Rejects a new unique index that could not see all documents of its collection. */
public final class UniqueIndexRule {
  static final String REASON =
      "a unique index cannot see evicted documents: declare a @key instead, or only cut the history";

  private UniqueIndexRule() {}

  /** Throws UNSUPPORTED if the collection evicts documents, or has evicted some. */
  public static void require(Transaction transaction, CollectionVersion collection) {
    RetentionPolicy policy = new RetentionRecords(transaction, collection).policy();
    if ((policy != null && policy.evicts())
        || transaction.markers().hasEvicted(collection.collectionId())) {
      throw new DefraException(ErrorCode.UNSUPPORTED, REASON, "Collection", collection.name());
    }
  }
}
