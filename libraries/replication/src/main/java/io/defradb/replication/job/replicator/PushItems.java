package io.defradb.replication.job.replicator;

import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.BundledBlocks;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the blocks of chosen heads in the form that a peer needs. It decides nothing about access.
 *
 * @param isReplicator false for a subscriber, which receives field values only on request
 */
record PushItems(PeerId self, PeerId peer, PushTarget target, boolean isReplicator) {
  /** Reads heads of a document. {@code isLacking} tests whether the peer needs an ancestor. */
  PushItem document(
      DocId docId,
      String collectionId,
      List<Cid> heads,
      CommitReader commits,
      Predicate<Cid> isLacking) {
    List<PushLog> logs = new ArrayList<>();
    heads.forEach(head -> add(logs, docId, head, collectionId, commits, isLacking));
    if (target.takesBlocks(peer)) {
      return new PushItem(docId.text(), logs);
    }
    List<PushItem.Stage> stages = new ArrayList<>();
    long height = 0;
    for (Cid head : heads) {
      var history = HistoryStages.below(commits, head, isLacking);
      for (HistoryStages.Segment segment : history.segments()) {
        PushLog.read(commits::raw, docId, segment.newest(), collectionId, self)
            .ifPresent(log -> stages.add(new PushItem.Stage(log, lastOf(commits, segment))));
      }
      height = Math.max(height, history.height());
    }
    return new PushItem(docId.text(), stages, logs, height);
  }

  /**
   * Returns the parts of the oldest and of the newest commit of a segment, because the order in
   * which a peer requests chains is undefined. The newest commit itself is pushed and thus never
   * requested.
   */
  private static Set<Cid> lastOf(CommitReader commits, HistoryStages.Segment segment) {
    Set<Cid> all = new HashSet<>(Set.of(segment.oldest()));
    addParts(all, segment.oldest(), commits);
    addParts(all, segment.newest(), commits);
    all.remove(segment.newest());
    return all;
  }

  /** Adds a commit's signature, its fields and their signatures. */
  private static void addParts(Set<Cid> all, Cid commit, CommitReader commits) {
    Optional<Block> block = commits.block(commit);
    block.map(Block::signature).ifPresent(all::add);
    for (DagLink link : block.map(Block::links).orElse(List.of())) {
      all.add(link.cid());
      commits.block(link.cid()).map(Block::signature).ifPresent(all::add);
    }
  }

  /** Reads the heads of a collection's own chain. */
  PushItem chain(CollectionVersion collection, Transaction transaction) {
    List<PushLog> logs = new ArrayList<>();
    CommitReader commits = transaction.commits();

    commits
        .collectionHeads(collection)
        .forEach(cid -> add(logs, null, cid, collection.collectionId(), commits, below -> false));
    return new PushItem(collection.collectionId(), logs);
  }

  private void add(
      List<PushLog> logs,
      @Nullable DocId docId,
      Cid cid,
      String collectionId,
      CommitReader commits,
      Predicate<Cid> isLacking) {
    Bytes raw = commits.raw(cid);
    if (raw != null && isReplicator && target.takesBlocks(peer)) {
      BundledBlocks below = BundledBlocks.ofCall(commits, cid, isLacking);
      logs.add(new PushLog(docId, cid, collectionId, self, raw, below.blocks(), below.byCid()));
    } else if (raw != null) {
      logs.add(new PushLog(docId, cid, collectionId, self, raw));
    }
  }
}
