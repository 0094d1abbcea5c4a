package io.defradb.db.retention.removal;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.Space;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogRecord;
import io.defradb.db.overlay.Overlay;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;

/** Deletes the keys of secret fields together with their blocks. Not thread-safe. */
final class FieldKeyRemoval {
  private final Transaction transaction;
  private final boolean hasKeys;

  FieldKeyRemoval(Transaction transaction, Overlay overlay) {
    this.transaction = transaction;

    try (Cursor keys =
        overlay.snapshot().cursor(ColumnFamilies.LOCAL, Space.FIELD_KEY.range(), false)) {
      this.hasKeys = keys.next();
    }
  }

  /** Deletes the keys of a log record. The keys of a dropped collection were deleted with it. */
  void remove(LogRecord value) {
    Catalog catalog = transaction.catalog();
    CollectionVersion collection =
        hasKeys
            ? catalog.byVersionId(value.entries().getFirst().schemaVersionId()).orElse(null)
            : null;
    if (collection == null
        || value.seq() <= catalog.removedUpTo().getOrDefault(collection.collectionId(), 0L)) {
      return;
    }
    for (EncodedBlock stored : value.blocks()) {
      Block block = BlockCodec.isCommit(stored.bytes()) ? BlockCodec.read(stored.bytes()) : null;
      if (block != null && SealedBlocks.isSealed(block)) {
        FieldKeys.of(transaction, collection).forget(block);
      }
    }
  }

  /** Deletes what is recorded about the keys of a removed document. */
  void remove(CollectionVersion collection, DocId docId) {
    if (hasKeys) {
      FieldKeys.of(transaction, collection).forgetThirdParty(docId);
    }
  }
}
