package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.keys.Head;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which heads remain after a {@link SummaryMerge}.
 *
 * @param signers returns the signer of a commit, or an empty string
 */
record SummarizedHeads(MergeSource source, Function<Cid, String> signers) {
  /** Maximum number of commits whose parents are compared with the heads. */
  private static final int SEARCHED_MAX = 4_096;

  static boolean isDelete(Block commit) {
    return commit.delta() instanceof Delta.Composite delta && delta.isDelete();
  }

  /** Returns the remaining heads, or none if each state includes all heads of the other. */
  List<Head> merge(SummarizedState own, SummarizedState theirs) {
    List<Head> all = Stream.concat(own.heads().stream(), theirs.heads().stream()).toList();
    long lowest = all.stream().mapToLong(Head::height).min().orElse(0);
    Set<Cid> ancestors = ancestors(all, lowest);
    Set<Head> heads = new LinkedHashSet<>(notBelow(own, theirs, ancestors));
    heads.addAll(notBelow(theirs, own, ancestors));
    // A head that was dropped by a guess is no ancestor of the remaining heads, so it covers none.
    Set<Cid> covered = ancestors(List.copyOf(heads), lowest);
    all.stream()
        .filter(head -> ancestors.contains(head.cid()) && !covered.contains(head.cid()))
        .forEach(heads::add);
    return List.copyOf(heads);
  }

  /** Returns the ancestors of some heads that the available commits name, down to a height. */
  private Set<Cid> ancestors(List<Head> heads, long lowest) {
    Set<Cid> found = new HashSet<>();
    Deque<Cid> open = new ArrayDeque<>(heads.stream().map(Head::cid).toList());
    for (int i = 0; i < SEARCHED_MAX && !open.isEmpty(); i++) {
      Block commit = source.block(open.remove());
      if (commit != null && commit.delta().priority() > lowest) {
        commit.heads().stream().filter(found::add).forEach(open::add);
      }
    }
    return found;
  }

  /** Returns the heads of one state that stay heads. A deletion always does. */
  private List<Head> notBelow(SummarizedState state, SummarizedState other, Set<Cid> ancestors) {
    List<Head> heads = new ArrayList<>();
    for (Head head : state.heads()) {
      Block commit = source.requireBlock(head.cid());
      Map<Cid, Delta.Counter> increments = new TreeMap<>();
      for (DagLink link : commit.links()) {
        Block change = source.block(link.cid());
        if (change != null && change.delta() instanceof Delta.Counter delta) {
          increments.put(link.cid(), delta);
        }
      }
      boolean isBelow =
          ancestors.contains(head.cid())
              || other.isAbove(head, signers.apply(head.cid()), increments, state);
      if (isDelete(commit) || !isBelow) {
        heads.add(head);
      }
    }
    return heads;
  }
}
