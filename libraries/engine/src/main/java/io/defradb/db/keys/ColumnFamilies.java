package io.defradb.db.keys;

import io.defradb.db.log.LogKeys;
import io.defradb.storage.ColumnFamily;
import java.util.List;

/**
 * Defines the column families in which the database stores documents, indexes, the change log and
 * other data. Their names and numbers are stored. The one for the change feed's state is defined
 * separately.
 */
public final class ColumnFamilies {
  /** Document records by collection and DocID. */
  public static final ColumnFamily STATE = new ColumnFamily("state", 1, ColumnFamily.Access.SCAN);

  /** The index of blocks of store formats 1 and 2. It is empty once it is converted. */
  public static final ColumnFamily CID =
      new ColumnFamily("cid", 2, ColumnFamily.Access.RETIRED).unencrypted();

  /** The pages of the index of blocks; see {@code db.location}. */
  public static final ColumnFamily BLOCK_INDEX =
      new ColumnFamily("block_index", 9, ColumnFamily.Access.DERIVED);

  /** Encryption blocks by digest of the CID. They are never sent with a DAG. */
  public static final ColumnFamily ENCRYPTION =
      new ColumnFamily("encryption", 4, ColumnFamily.Access.POINT);

  /** The catalog. */
  public static final ColumnFamily SYSTEM = new ColumnFamily("system", 5, ColumnFamily.Access.SCAN);

  /** Secondary indexes. They consist of keys only, which reveal no values of an encrypted store. */
  public static final ColumnFamily INDEX =
      new ColumnFamily("index", 6, ColumnFamily.Access.SCAN).unencrypted();

  /** Node-local data, see {@link io.defradb.db.local.LocalState}. */
  public static final ColumnFamily LOCAL = new ColumnFamily("local", 7, ColumnFamily.Access.SCAN);

  /** Blocks that wait for other blocks or a key, by {@link io.defradb.storage.DigestMask#key}. */
  public static final ColumnFamily PENDING =
      new ColumnFamily("pending", 8, ColumnFamily.Access.POINT);

  public static final List<ColumnFamily> ALL =
      List.of(
          STATE,
          CID,
          ENCRYPTION,
          SYSTEM,
          INDEX,
          LOCAL,
          PENDING,
          LogKeys.ENTRIES,
          LogKeys.IMAGES,
          BLOCK_INDEX);

  private ColumnFamilies() {}
}
