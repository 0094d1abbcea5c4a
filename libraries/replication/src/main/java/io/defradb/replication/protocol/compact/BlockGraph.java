package io.defradb.replication.protocol.compact;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Sorts blocks so that each follows those that it links to, whose CIDs are then computable. */
final class BlockGraph {
  private final Map<Cid, Bytes> unvisited = new HashMap<>();
  private final List<Node> sorted = new ArrayList<>();
  private final Predicate<Block> isPackable;

  /**
   * A block to pack.
   *
   * @param commit {@code null} unless it is a commit that can be rebuilt from its parts
   */
  record Node(Cid cid, Bytes bytes, @Nullable Block commit) {}

  private record Visit(Node node, Iterator<Cid> links) {}

  private BlockGraph(Predicate<Block> isPackable) {
    this.isPackable = isPackable;
  }

  /** Returns the roots, and those of the other blocks that packable commits lead to. */
  static List<Node> sort(List<Bytes> roots, List<Bytes> others, Predicate<Block> isPackable) {
    var graph = new BlockGraph(isPackable);
    others.forEach(graph::add);
    roots.stream().map(graph::add).toList().forEach(graph::traverse);
    return graph.sorted;
  }

  private Cid add(Bytes block) {
    Cid cid = BlockCodec.cid(block.unsafeArray());
    unvisited.put(cid, block);
    return cid;
  }

  private void traverse(Cid root) {
    Deque<Visit> path = new ArrayDeque<>();
    enter(root, path);
    while (!path.isEmpty()) {
      Visit last = path.getLast();
      if (last.links.hasNext()) {
        enter(last.links.next(), path);
      } else {
        sorted.add(path.removeLast().node);
      }
    }
  }

  private void enter(Cid cid, Deque<Visit> path) {
    Bytes bytes = unvisited.remove(cid);
    if (bytes != null) {
      Block commit = commit(bytes);
      List<Cid> links = commit == null ? List.of() : commit.below();
      path.addLast(new Visit(new Node(cid, bytes, commit), links.iterator()));
    }
  }

  /** Decoding fails unless the parts of the block, encoded again, are the same bytes. */
  private @Nullable Block commit(Bytes bytes) {
    if (!BlockCodec.isCommit(bytes.unsafeArray())) {
      return null;
    }
    try {
      Block commit = BlockCodec.decode(bytes.unsafeArray());
      return isPackable.test(commit) ? commit : null;
    } catch (DefraException notCanonical) {
      return null;
    }
  }
}
