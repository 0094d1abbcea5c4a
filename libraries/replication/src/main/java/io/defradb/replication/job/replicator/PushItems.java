package io.defradb.replication.job.replicator;

import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.heap.PeerMemory;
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
 * Reads the blocks of chosen heads for one batch, in the form that a peer needs. Beyond a limit of
 * memory it reads only the heads, and the peer fetches the rest. It decides nothing about access.
 */
final class PushItems {
  private static final long BYTES_MAX = PeerMemory.ofProcess().bufferBytes();
  private static final int STAGE_BYTES = 4 * PeerMemory.BLOCK_BYTES;

  private final PeerId self;
  private final PeerId peer;
  private final PushTarget target;
  private final boolean isReplicator;
  private long bytes;

  /** {@code isReplicator} is false for a subscriber, which gets field values only on request. */
  PushItems(PeerId self, PeerId peer, PushTarget target, boolean isReplicator) {
    this.self = self;
    this.peer = peer;
    this.target = target;
    this.isReplicator = isReplicator;
  }

  boolean isReplicator() {
    return isReplicator;
  }

  boolean isFull() {
    return bytes >= BYTES_MAX;
  }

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
      var history = HistoryStages.below(commits, head, isFull() ? _ -> false : isLacking);
      bytes += (long) STAGE_BYTES * history.segments().size();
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
    if (raw != null && isReplicator && !isFull() && target.takesBlocks(peer)) {
      BundledBlocks below = BundledBlocks.ofCall(commits, cid, isLacking);
      var log = new PushLog(docId, cid, collectionId, self, raw, below.blocks(), below.byCid());
      bytes += log.blockBytes() + (long) PeerMemory.BLOCK_BYTES * log.below().size();
      logs.add(log);
    } else if (raw != null) {
      logs.add(new PushLog(docId, cid, collectionId, self, raw));
    }
  }
}
