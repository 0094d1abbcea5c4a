package io.defradb.query.operator;

import io.defradb.dag.Block;
import io.defradb.db.CommitReader;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over a commit history (a Merkle DAG) from its head commits back through their ancestors,
 * returning each commit once as a query row. Heads are sorted by the text of their CIDs and walked
 * one after the other, as in the Go node. At a merge, each branch is walked to its end, starting
 * with the last one that the merge names. A missing block ends its branch.
 *
 * <p>Visited commits are recorded only while other branches remain to be walked: without these no
 * commit can be reached twice.
 */
final class CommitChain implements Iterator<CommitRow> {
  static final long ALL_LEVELS = Long.MAX_VALUE;

  private record Open(Cid cid, long levels) {}

  private final CommitReader commits;
  private final MemoryBudget budget;
  private final Deque<Open> open = new ArrayDeque<>();

  /** The number of levels walked from each commit that may be reached again. */
  private final Map<Cid, Long> walked = new HashMap<>();

  private @Nullable CommitRow next;
  private long counted;

  /**
   * Creates a walk.
   *
   * @param depth number of levels, counted from each head and including it, or {@link #ALL_LEVELS}
   */
  CommitChain(CommitReader commits, MemoryBudget budget, List<Cid> heads, long depth) {
    this.commits = commits;
    this.budget = budget;
    List<Cid> sorted = new ArrayList<>(heads);
    sorted.sort((a, b) -> a.toString().compareTo(b.toString()));
    sorted.forEach(head -> open.addLast(new Open(head, depth)));
  }

  @Override
  public boolean hasNext() {
    while (next == null && !open.isEmpty()) {
      next = walk(open.removeFirst());
    }
    if (next == null) { // the request may walk other chains
      budget.giveBack(counted * MemoryBudget.KEY_BYTES);
      counted = 0;
      walked.clear();
    }
    return next != null;
  }

  @Override
  public CommitRow next() {
    CommitRow row = hasNext() ? next : null;
    if (row == null) {
      throw new NoSuchElementException();
    }
    next = null;
    return row;
  }

  /**
   * Visits a commit and queues its heads. Returns null if it was returned before or its block is
   * missing.
   */
  private @Nullable CommitRow walk(Open link) {
    Long before = walked.get(link.cid);
    if (before != null && before >= link.levels) {
      return null;
    }
    Block block = commits.block(link.cid).orElse(null);
    if (block == null) {
      return null;
    }
    if (!open.isEmpty()) {
      budget.take(MemoryBudget.KEY_BYTES); // also limits repeated walks over a commit
      counted++;
      walked.put(link.cid, link.levels);
    }
    if (link.levels > 1) {
      long levels = link.levels == ALL_LEVELS ? ALL_LEVELS : link.levels - 1;
      block.heads().forEach(head -> open.addFirst(new Open(head, levels)));
    }
    return before == null ? new CommitRow(link.cid, block) : null;
  }
}
