package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.db.CommitAccess;
import io.defradb.db.apply.DocumentState;
import io.defradb.db.keys.StoredFields;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Computes the value of a field from its whole history, when its blocks have arrived out of order.
 */
record FieldReplay(MergeContext context, CollectionVersion collection, FieldBlocks fields) {
  private static final Comparator<FieldBlock> BY_PRIORITY =
      (a, b) -> {
        int order =
            Long.compareUnsigned(a.block().delta().priority(), b.block().delta().priority());
        return order != 0 ? order : a.cid().compareTo(b.cid());
      };

  record FieldBlock(Cid cid, Block block) {}

  /**
   * Computes a field again from its blocks. Sums of floats depend on the order of their parts, so
   * they are added by priority, then CID. Nodes with the same blocks thus have the same sum.
   */
  void replay(DocumentState state, int number, List<FieldBlock> chain) {
    chain.sort(BY_PRIORITY);
    state.forget(number);
    chain.forEach(part -> state.applyField(part.cid(), part.block(), fields.plain(part.block())));
  }

  /** Returns the field's own blocks from {@code heads} down. */
  List<FieldBlock> chain(String name, List<Cid> heads) {
    List<FieldBlock> chain = new ArrayList<>();
    Set<Cid> seen = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>(heads);
    while (!open.isEmpty()) {
      Cid cid = open.remove();
      if (seen.add(cid) && !isPrunedOfAnotherField(name, cid) && !isPrunedSecret(name, cid)) {
        Block block = context.source().requireBlock(cid);
        if (MergeSource.fieldName(block.delta()).equals(name)
            && fields.docId().equals(CommitAccess.docId(block.delta()))) {
          chain.add(new FieldBlock(cid, block));
          open.addAll(block.heads());
        }
      }
    }
    return chain;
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
