package io.defradb.db.backup;

import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitReader;
import io.defradb.db.keys.Head;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Visits the blocks of a history, the highest commit first. A block is higher than its parents, so
 * the walk remembers only the next block of each branch, however long the history is. A field block
 * that several commits share can be visited more than once.
 */
record HistoryWalk(CommitReader commits, Visitor visitor) {
  /** Receives the blocks of commits and fields, with their stored bytes. */
  @FunctionalInterface
  interface Visitor {
    void visit(Cid cid, Bytes raw, Block block) throws IOException;
  }

  /** Visits the commits of a document, each followed by its field blocks. */
  void document(List<Cid> heads) throws IOException {
    Set<Cid> unvisited = new HashSet<>();
    new HistoryWalk(
            commits,
            (cid, raw, commit) -> {
              visitor.visit(cid, raw, commit);
              List<Cid> fields = new ArrayList<>();
              for (DagLink link : commit.links()) {
                fields.add(link.cid());
                unvisited.addAll(visit(link.cid()).heads());
              }
              fields.forEach(unvisited::remove);
            })
        .chain(heads);
    chain(unvisited); // parents of field blocks to which no lower commit links
  }

  /** Visits blocks and their ancestors, without following their links. */
  void chain(Collection<Cid> heads) throws IOException {
    var open = new TreeSet<>(Comparator.comparingLong(Head::height).thenComparing(Head::cid));
    for (Collection<Cid> next = heads; !next.isEmpty() || !open.isEmpty(); ) {
      boolean isLinear = open.isEmpty() && next.size() == 1; // then no height needs to be read
      for (Cid cid : next) {
        open.add(
            new Head(
                cid,
                isLinear
                    ? 0
                    : BlockCodec.read(raw(commits, cid).unsafeArray()).delta().priority()));
      }
      Head highest = open.last();
      open.remove(highest);
      next = visit(highest.cid()).heads();
    }
  }

  /** Visits one block. */
  Block visit(Cid cid) throws IOException {
    Bytes raw = raw(commits, cid);
    Block block = BlockCodec.read(raw.unsafeArray());
    visitor.visit(cid, raw, block);
    return block;
  }

  /** Returns the bytes of a block. Throws BLOCK_NOT_FOUND. */
  static Bytes raw(CommitReader commits, Cid cid) {
    Bytes raw = commits.raw(cid);
    if (raw == null) {
      throw new DefraException(
          ErrorCode.BLOCK_NOT_FOUND, "a block of the history is missing", "Cid", cid);
    }
    return raw;
  }
}
