package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Traverses a chain of blocks by descending priority, then CID. Each block comes after all its
 * children, so the walk remembers only its frontier, and a chain can have any length. Not
 * thread-safe.
 */
final class HistoryWalk {
  private static final Comparator<Visit> ORDER =
      (a, b) -> {
        int order = Long.compareUnsigned(a.block.delta().priority(), b.block.delta().priority());
        return order != 0 ? order : a.cid.compareTo(b.cid);
      };

  private final Function<Cid, @Nullable Block> reader;
  private final TreeSet<Visit> frontier = new TreeSet<>(ORDER);

  record Visit(Cid cid, Block block) {}

  /** Begins a walk. {@code reader} returns {@code null} for a block at which the walk ends. */
  HistoryWalk(Collection<Cid> tips, Function<Cid, @Nullable Block> reader) {
    this.reader = reader;
    tips.forEach(cid -> open(cid, null));
  }

  /** Returns {@code null} at the end. Throws PEER_FAULT if a parent is not below its child. */
  @Nullable Visit next() {
    Visit next = frontier.pollLast();
    if (next != null) {
      next.block.heads().forEach(parent -> open(parent, next.block));
    }
    return next;
  }

  private void open(Cid cid, @Nullable Block child) {
    Block block = reader.apply(cid);
    if (block == null) {
      return;
    }
    if (child != null
        && Long.compareUnsigned(block.delta().priority(), child.delta().priority()) >= 0) {
      throw MergeSource.wrongPriority();
    }
    frontier.add(new Visit(cid, block));
  }

  /**
   * Visits the blocks of a field in the reverse order, parents first. It holds about {@code
   * bytesMax} of them at a time, and reads the others twice.
   */
  static void ascend(
      Collection<Cid> tips,
      Function<Cid, @Nullable Block> reader,
      long bytesMax,
      Consumer<Visit> visitor) {
    Deque<List<Cid>> higher = new ArrayDeque<>();
    var walk = new HistoryWalk(tips, reader);
    List<Cid> start = List.copyOf(tips);
    List<Visit> segment = walk.take(bytesMax);
    while (!walk.frontier.isEmpty()) {
      higher.push(start);
      start = walk.frontier.stream().map(Visit::cid).toList();
      segment = walk.take(bytesMax);
    }
    while (!segment.isEmpty()) {
      while (!segment.isEmpty()) {
        visitor.accept(segment.removeLast());
      }
      if (!higher.isEmpty()) {
        segment = new HistoryWalk(higher.pop(), reader).take(bytesMax);
      }
    }
  }

  private List<Visit> take(long bytesMax) {
    List<Visit> segment = new ArrayList<>();
    long bytes = 0;
    for (Visit next = next(); next != null; next = bytes < bytesMax ? next() : null) {
      segment.add(next);
      bytes += 2L * PeerMemory.BLOCK_BYTES + MergeSource.data(next.block.delta()).length();
    }
    return segment;
  }
}
