package io.defradb.replication.protocol.compact;

import io.defradb.dag.Block;
import io.defradb.db.log.BlockEncoder;
import io.defradb.db.log.EncodedBlock;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** Sorts blocks so that each follows those that it links to, whose CIDs are then computable. */
final class BlockGraph {
  private final Map<Cid, EncodedBlock> unvisited;
  private final List<EncodedBlock> sorted = new ArrayList<>();
  private final BlockEncoder encoder;

  private record Visit(EncodedBlock node, Iterator<Cid> links) {}

  private BlockGraph(Map<Cid, EncodedBlock> blocks, BlockEncoder encoder) {
    this.unvisited = new HashMap<>(blocks);
    this.encoder = encoder;
  }

  /** Returns the roots, and those of the other blocks that packable commits lead to. */
  static List<EncodedBlock> sort(
      List<Cid> roots, Map<Cid, EncodedBlock> blocks, BlockEncoder encoder) {
    var graph = new BlockGraph(blocks, encoder);
    roots.forEach(graph::traverse);
    return graph.sorted;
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
    EncodedBlock block = unvisited.remove(cid);
    if (block != null) {
      Block commit = encoder.parts(block);
      List<Cid> links = commit == null ? List.of() : commit.below();
      path.addLast(new Visit(new EncodedBlock(cid, block.bytes(), commit), links.iterator()));
    }
  }
}
