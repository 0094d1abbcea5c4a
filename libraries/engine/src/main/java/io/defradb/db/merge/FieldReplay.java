package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.db.CommitAccess;
import io.defradb.db.apply.DocumentState;
import io.defradb.db.keys.StoredFields;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes the value of a field from its whole history, when its blocks have arrived out of order.
 */
record FieldReplay(MergeContext context, CollectionVersion collection, FieldBlocks fields) {
  /**
   * Computes a field again from its blocks. Sums of floats depend on the order of their parts, so
   * they are added by priority, then CID. Nodes with the same blocks thus have the same sum.
   */
  void replay(DocumentState state, String name, List<Cid> heads) {
    state.forget(StoredFields.number(collection, name));
    visit(
        name,
        heads,
        part -> state.applyField(part.cid(), part.block(), fields.plain(part.block())));
  }

  /** Visits the field's own blocks from the oldest one up to {@code heads}. */
  void visit(String name, List<Cid> heads, Consumer<HistoryWalk.Visit> visitor) {
    long bytesMax = context.source().step().limits().stepBytes();
    HistoryWalk.ascend(heads, cid -> ownBlock(name, cid), bytesMax, visitor);
  }

  private @Nullable Block ownBlock(String name, Cid cid) {
    if (isPrunedOfAnotherField(name, cid) || isPrunedSecret(name, cid)) {
      return null;
    }
    Block block = context.source().requireBlock(cid);
    return MergeSource.fieldName(block.delta()).equals(name)
            && fields.docId().equals(CommitAccess.docId(block.delta()))
        ? block
        : null;
  }

  /** Returns whether an old block of a secret field was pruned. The heads decide its value. */
  private boolean isPrunedSecret(String name, Cid cid) {
    return collection.isSecret(name) && context.source().raw(cid) == null;
  }

  /**
   * Returns whether a parent of a float counter's block was pruned. The counter's own blocks never
   * are.
   */
  private boolean isPrunedOfAnotherField(String name, Cid parent) {
    return context.source().pruned().isCut()
        && collection.field(name).filter(StoredFields::isFloatCounter).isPresent()
        && context.source().raw(parent) == null;
  }
}
