package io.defradb.replication.keyexchange;

import io.defradb.dag.EncryptionBlock;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Reads the stored document encryption keys that a requesting peer may receive, and stores the keys
 * received from peers. Each key is an encryption block.
 */
final class KeyStore {
  private final Database database;

  KeyStore(Database database) {
    this.database = database;
  }

  /**
   * Returns the blocks that {@code did} may receive, in the order of {@code links}. Throws
   * BLOCK_NOT_FOUND if any block is missing, because another peer may have all of them.
   */
  List<Bytes> readable(KeyAccess access, String did, List<Cid> links) {
    List<Bytes> blocks = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      for (Cid link : links) {
        Bytes block = transaction.merger().key(link);
        if (block == null) {
          throw new DefraException(
              ErrorCode.BLOCK_NOT_FOUND, "failed attempt to get encryption key");
        }
        EncryptionBlock key = EncryptionBlock.decode(block.unsafeArray());
        if (access.mayRead(transaction, did, key.docId())) {
          blocks.add(block);
        }
      }
    }
    return blocks;
  }

  /** Stores the blocks. Throws INVALID_CBOR if any is malformed, and then stores none. */
  void keep(Collection<Bytes> blocks) {
    try (Transaction transaction = database.begin(false)) {
      blocks.forEach(transaction.merger()::keepKey);
      transaction.commit();
    }
  }
}
