package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitAccess;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.local.LocalState;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Deletes the stored blocks of commits that were received from peers but never applied, once the
 * node stops waiting for their missing blocks or keys. Every pending block can be reached from the
 * commit of a {@link PendingCommit}. To keep this true, blocks are deleted from below, and before
 * their {@link PendingCommit}.
 */
final class PendingBlockCleaner {
  private static final int COMMITS_AT_ONCE = 1_000;
  private static final int DELETED_AT_ONCE = 50_000;

  private final Database database;

  PendingBlockCleaner(Database database) {
    this.database = database;
  }

  /**
   * The pending blocks that can be reached from some commits.
   *
   * @param blocks each after one that links to it
   * @param documents that the blocks belong to
   */
  private record Below(Set<Cid> blocks, Set<DocId> documents) {
    static Below of(Collection<Cid> commits, Transaction transaction) {
      var below = new Below(new LinkedHashSet<>(), new HashSet<>());
      Deque<Cid> open = new ArrayDeque<>(commits);
      while (!open.isEmpty()) {
        Cid cid = open.remove();
        if (!below.blocks.contains(cid) && !transaction.merger().isApplied(cid)) {
          Bytes raw = transaction.commits().raw(cid);
          if (raw != null) {
            below.blocks.add(cid);
            open.addAll(below.links(raw));
          }
        }
      }
      return below;
    }

    private List<Cid> links(Bytes raw) {
      if (!BlockCodec.isCommit(raw.unsafeArray())) {
        return List.of();
      }
      Block block;
      try {
        block = BlockCodec.decode(raw.unsafeArray());
      } catch (DefraException malformed) { // it was stored before it was validated
        return List.of();
      }
      DocId docId = CommitAccess.docId(block.delta());
      if (docId != null) {
        documents.add(docId);
      }
      return block.below();
    }
  }

  /**
   * Deletes commits that wait for blocks, with their blocks, except blocks that a commit waiting
   * for keys needs, too.
   */
  void forget(List<Cid> tips) {
    for (int i = 0; i < tips.size(); i += COMMITS_AT_ONCE) {
      List<Cid> part = tips.subList(i, Math.min(tips.size(), i + COMMITS_AT_ONCE));
      delete(blocks(part), part);
    }
  }

  /** Returns the pending blocks that only {@code tips} need, each before one that links to it. */
  private List<Cid> blocks(List<Cid> tips) {
    try (Transaction transaction = database.begin(true)) {
      Below below = Below.of(tips, transaction);
      List<Cid> blocks = new ArrayList<>(below.blocks);
      if (!blocks.isEmpty()) {
        List<Cid> holders = holders(below.documents, transaction.local());
        blocks.removeAll(Below.of(holders, transaction).blocks);
      }
      Collections.reverse(blocks);
      return blocks;
    }
  }

  /**
   * Returns the commits that wait for keys: those of these documents, and those of collections,
   * which can link to any document.
   */
  private static List<Cid> holders(Set<DocId> documents, LocalState local) {
    List<Cid> holders = new ArrayList<>();
    PendingCommitStore.ofKeys(local, null, Integer.MAX_VALUE)
        .forEach(pendingCommit -> holders.add(pendingCommit.cid()));
    for (DocId docId : documents) {
      PendingCommitStore.ofKeys(local, docId, Integer.MAX_VALUE)
          .forEach(pendingCommit -> holders.add(pendingCommit.cid()));
    }
    return holders;
  }

  private void delete(List<Cid> blocks, List<Cid> wants) {
    for (int i = 0; i < blocks.size(); i += DELETED_AT_ONCE) {
      List<Cid> part = blocks.subList(i, Math.min(blocks.size(), i + DELETED_AT_ONCE));
      try (Transaction transaction = database.begin(Origin.LOCAL)) {
        part.forEach(transaction.merger()::drop);
        transaction.commit();
      }
    }
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      wants.forEach(cid ->
          PendingCommitStore.remove(transaction.local(), PendingCommit.Reason.BLOCKS, null, cid));
      transaction.commit();
    }
  }
}
