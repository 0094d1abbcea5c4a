package io.defradb.db.apply;

import io.defradb.dag.Block;
import io.defradb.db.catalog.CatalogStore;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.log.EncodedBlock;
import io.defradb.db.log.LogEntry;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies a collection-level commit by updating the heads of the collection's own commit history
 * and adding a change log entry. Only branchable collections have such a history; it has no state
 * except its heads.
 */
public final class CollectionApplier {
  private final ApplyContext target;
  private final byte[] key;

  public CollectionApplier(ApplyContext target, CollectionVersion collection) {
    this.target = target;
    this.key = CatalogStore.collectionHeadsKey(collection.collectionId());
  }

  public HeadSet heads() {
    return new HeadSet(HeadList.decode(target.overlay().get(ColumnFamilies.SYSTEM, key)));
  }

  /**
   * Applies one commit and adds it to the log. The composite that it links to must have been
   * applied.
   *
   * @param blocks all blocks to be stored with it, including itself
   * @param signer DID of the signer, if verified
   */
  public void apply(Cid cid, Block block, List<EncodedBlock> blocks, @Nullable String signer) {
    long height = block.delta().priority();
    HeadSet advanced = heads().advance(cid, height, block.heads());
    target.overlay().put(ColumnFamilies.SYSTEM, key, HeadList.encode(advanced.heads()));
    LogEntry entry =
        target.entry(
            LogEntry.Kind.COLLECTION,
            LogEntry.Op.UPDATE,
            cid,
            null,
            block.delta().schemaVersionId(),
            List.of(),
            height,
            block.heads(),
            signer,
            false,
            List.of());
    target.commits().add(new Commit(entry, blocks, null, null));
  }
}
