package io.defradb.replication.protocol.subdag;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Traverses the commit DAG breadth-first to select the blocks to send to a peer that has requested
 * a missing part of a history. It goes level by level from the roots down to the commits that the
 * requesting node knows, and returns each block after one that links to it. The chains of fields
 * are not followed, because a commit on the way links to each of their blocks. Blocks beyond the
 * memory limit are omitted; the requesting node asks for them again. Guarded by itself.
 */
final class SubDagWalk {
  private final PeerId requester;
  private final FairShareLimiter<PeerId> cidLimiter;
  private final Deque<Cid> open = new ArrayDeque<>();
  private final Set<Cid> seen = new HashSet<>();
  private final Map<Cid, Follow> follows = new HashMap<>();
  private int remembered;
  private boolean isOver;

  /** The links of a block that are followed. */
  private enum Follow {
    ALL,
    LINKS
  }

  /**
   * Creates a traversal. {@code cidLimiter} limits the CIDs stored by all traversals, one permit
   * for each.
   */
  SubDagWalk(SubDagRequest request, PeerId requester, FairShareLimiter<PeerId> cidLimiter) {
    this.requester = requester;
    this.cidLimiter = cidLimiter;
    seen.addAll(request.known());
    request.roots().forEach(root -> add(root, Follow.ALL));
  }

  /** Returns the next blocks to read; empty at the end. */
  synchronized List<Cid> next(int max) {
    List<Cid> next = new ArrayList<>();
    while (next.size() < max && !open.isEmpty()) {
      next.add(open.remove());
    }
    return next;
  }

  /** Puts back the last blocks that were returned but not read, so that they are returned first. */
  synchronized void putBack(List<Cid> cids) {
    for (int i = cids.size(); i > 0; i--) {
      open.addFirst(cids.get(i - 1));
    }
  }

  /** Follows the links of a block that was read. */
  synchronized void found(Cid cid, Bytes bytes) {
    Follow follow = follows.remove(cid);
    if (follow == null || !BlockCodec.isCommit(bytes.unsafeArray())) {
      return;
    }
    Block block = BlockCodec.decode(bytes.unsafeArray());
    Cid signature = block.signature();
    if (signature != null) {
      add(signature, Follow.LINKS);
    }
    boolean isChain = block.delta() instanceof Delta.Collection;
    for (DagLink link : block.links()) {
      add(link.cid(), Follow.LINKS);
    }
    if (follow == Follow.ALL && (isChain || block.delta() instanceof Delta.Composite)) {
      block.heads().forEach(head -> add(head, Follow.ALL));
    }
  }

  /** Ends the traversal and releases its memory for others. */
  synchronized void end() {
    isOver = true;
    cidLimiter.release(requester, remembered);
    remembered = 0;
    open.clear();
    seen.clear();
    follows.clear();
  }

  private void add(Cid cid, Follow follow) {
    if (!isOver && !seen.contains(cid) && cidLimiter.tryAcquire(requester)) {
      remembered++;
      seen.add(cid);
      open.add(cid);
      follows.put(cid, follow);
    }
  }
}
