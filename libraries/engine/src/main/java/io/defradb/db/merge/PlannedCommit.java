package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.OfferedCommit;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A commit of a {@link MergePlan}, with its block and its collection. */
record PlannedCommit(MergeContext context, Cid cid, Block block, CollectionVersion collection)
    implements OfferedCommit {

  /** Returns the commit's document; {@code null} for a commit of a collection's own chain. */
  @Nullable DocId docId() {
    return block.delta() instanceof Delta.Composite delta ? delta.docId() : null;
  }

  @Override
  public @Nullable String signer() {
    return context.signer(cid, block);
  }

  @Override
  public @Nullable String author() {
    return context.author(cid, block);
  }

  @Override
  public List<String> protectedFields() {
    List<String> fields = new ArrayList<>();
    for (DagLink link : block.links()) {
      if (collection.fieldPolicies().containsKey(link.name())
          || (collection.indexOf(link.name()) < 0
              && SealedBlocks.isSealed(context.source().requireBlock(link.cid())))) {
        fields.add(link.name());
      }
    }
    return fields;
  }

  @Override
  public boolean isPending() {
    return context.source().isPending(cid);
  }
}
