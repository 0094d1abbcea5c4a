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

  private final Database database;
  private final int blocksMax;

  /** Creates a cleaner that examines and deletes at most {@code blocksMax} blocks at a time. */
  PendingBlockCleaner(Database database, int blocksMax) {
    this.database = database;
    this.blocksMax = blocksMax;
  }

  /**
   * The first pending blocks that can be reached from some commits.
   *
   * @param documents that the blocks belong to
   * @param rest where the traversal continues; empty at its end
   */
  private record Below(Set<Cid> blocks, Set<DocId> documents, Deque<Cid> rest) {
    static Below of(Collection<Cid> commits, Transaction transaction, int blocksMax) {
      Deque<Cid> open = new ArrayDeque<>(new LinkedHashSet<>(commits));
      var below = new Below(new HashSet<>(), new HashSet<>(), open);
      while (!open.isEmpty() && below.blocks.size() < blocksMax) {
        Cid cid = open.remove();
        if (!below.blocks.contains(cid) && !transaction.merger().isApplied(cid)) {
          Bytes raw = transaction.commits().raw(cid);
          if (raw != null) {
            below.blocks.add(cid);
            open.addAll(below.links(raw));
          }
        }
      }
      open.removeIf(below.blocks::contains);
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
      Deque<Collection<Cid>> starts = new ArrayDeque<>();
      for (Collection<Cid> start = part; !start.isEmpty(); start = below(start).rest) {
        starts.push(start);
      }
      starts.forEach(start -> deleteBlocks(below(start)));
      deleteCommits(part);
    }
  }

  private Below below(Collection<Cid> start) {
    return database.read(transaction -> Below.of(start, transaction, blocksMax));
  }

  private void deleteBlocks(Below below) {
    Collection<Cid> held =
        below.blocks.isEmpty()
            ? List.of()
            : database.read(transaction -> holders(below.documents, transaction.local()));
    while (!held.isEmpty()) {
      Below needed = below(held);
      below.blocks.removeAll(needed.blocks);
      held = needed.rest;
    }
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      transaction.markRepeatable();
      below.blocks.forEach(transaction.merger()::drop);
      transaction.commit();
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

  private void deleteCommits(List<Cid> tips) {
    try (Transaction transaction = database.begin(Origin.LOCAL)) {
      tips.forEach(cid ->
          PendingCommitStore.remove(transaction.local(), PendingCommit.Reason.BLOCKS, null, cid));
      transaction.commit();
    }
  }
}
