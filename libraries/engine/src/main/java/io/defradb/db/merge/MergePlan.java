package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Traverses the DAG of a commit received from a peer to list the unapplied commits, parents first,
 * and the blocks and encryption keys that are missing. The traversal is iterative and holds no
 * blocks in memory, so a chain can have any length.
 */
final class MergePlan {
  /**
   * A commit to apply.
   *
   * @param isChain true: of a collection's own chain; false: a composite
   */
  record Step(Cid cid, boolean isChain) {}

  private final MergeSource source;
  private final List<Cid> tips;
  private List<Step> steps = new ArrayList<>();
  private final Set<Cid> missing = new HashSet<>();
  private final Set<Cid> missingKeys = new HashSet<>();
  private final Set<Cid> seen = new HashSet<>();
  private final Deque<Cid> fieldParents = new ArrayDeque<>();

  /** True if a commit below is known to wait for a key, so that nothing can be applied yet. */
  private boolean isWaiting;

  private long bytes;

  /** A commit whose parents are being traversed. */
  private record Open(Step step, Deque<Cid> parents) {}

  private MergePlan(MergeSource source, List<Cid> tips) {
    this.source = source;
    this.tips = tips;
  }

  /** Plans the merge of {@code tip}. Throws PEER_FAULT if a block cannot be part of a commit. */
  static MergePlan of(MergeSource source, Cid tip) {
    requireBlock(tip);
    var plan = new MergePlan(source, source.pruned().tips(tip));
    plan.tips.forEach(plan::walk);
    return plan;
  }

  List<Step> steps() {
    return steps;
  }

  /** Removes steps. The caller must also remove all steps that depend on them. */
  void removeCommits(Set<Cid> commits) {
    steps = steps.stream().filter(step -> !commits.contains(step.cid())).toList();
  }

  /**
   * Returns whether the planned commit belongs to a collection's own chain; false if it is already
   * applied.
   */
  boolean isChain() {
    return !steps.isEmpty() && steps.get(steps.size() - 1).isChain();
  }

  /**
   * Returns what to merge after the first {@code applied} steps: commits of the same kind, about
   * {@code distance} steps apart, and the planned ones. This keeps the traversal below each of them
   * short.
   */
  List<Cid> stages(int applied, int distance) {
    List<Cid> stages = new ArrayList<>();
    int since = 0;
    for (Step step : steps.subList(applied, steps.size())) {
      since++;
      if (tips.contains(step.cid()) || (since >= distance && step.isChain() == isChain())) {
        stages.add(step.cid());
        since = 0;
      }
    }
    if (since > 0) {
      stages.add(steps.get(steps.size() - 1).cid());
    }
    return stages;
  }

  /** Returns the size of the unapplied blocks that were traversed. */
  long bytes() {
    return bytes;
  }

  Set<Cid> missing() {
    return missing;
  }

  Set<Cid> missingKeys() {
    return missingKeys;
  }

  private void walk(Cid tip) {
    Deque<Open> path = new ArrayDeque<>();
    open(path, tip);
    while (!path.isEmpty()) {
      Open last = path.getLast();
      Cid parent = last.parents().poll();
      if (parent == null) {
        path.removeLast();
        steps.add(last.step());
      } else {
        open(path, parent);
      }
    }
    // Commits on the path link to these blocks, too; skip them while one of the commits must wait.
    while (!isWaiting && !fieldParents.isEmpty()) {
      checkField(fieldParents.remove());
    }
  }

  private void open(Deque<Open> path, Cid cid) {
    if (!seen.add(cid) || source.isApplied(cid)) {
      return;
    }
    Block block = read(cid);
    if (block == null) {
      return;
    }
    Set<Cid> awaited = source.awaitedKeys(cid, block);
    if (!awaited.isEmpty()) {
      missingKeys.addAll(awaited);
      isWaiting = true;
      return; // otherwise a pending history would be traversed again for each new commit
    }
    Deque<Cid> parents = new ArrayDeque<>(block.heads());
    boolean isChain = block.delta() instanceof Delta.Collection;
    if (isChain) {
      block.links().forEach(link -> parents.add(link.cid()));
    } else if (block.delta() instanceof Delta.Composite) {
      checkFields(block);
    } else {
      throw MergeSource.fault("expected the commit of a document, not a field's block");
    }
    path.addLast(new Open(new Step(cid, isChain), parents));
  }

  /**
   * Checks the composite's field blocks. A missing key of one field blocks the whole commit: a
   * writer that cannot see the field's value would overwrite it, and in plain text.
   */
  private void checkFields(Block composite) {
    for (DagLink link : composite.links()) {
      checkField(link.cid());
    }
  }

  private void checkField(Cid cid) {
    if (!source.isApplied(cid) && seen.add(cid)) {
      Block block = read(cid);
      if (block != null) {
        fieldParents.addAll(block.heads());
      }
    }
  }

  /**
   * Reads a block and records its missing signature or key. Returns {@code null} if the block
   * itself is missing, and records that, too.
   */
  private @Nullable Block read(Cid cid) {
    Bytes raw = source.raw(cid);
    if (raw == null) {
      missing.add(cid);
      return null;
    }
    Block block = source.decode(cid, raw);
    bytes += raw.length();
    block.below().forEach(MergePlan::requireBlock);
    source.pruned().requireNew(cid, block);
    Cid signature = block.signature();
    Bytes signed = signature == null ? Bytes.EMPTY : source.raw(signature);
    if (signed == null) {
      missing.add(signature);
    } else {
      bytes += signed.length();
    }
    Cid encryption = block.encryption();
    if (encryption != null && !source.hasKey(encryption)) {
      requireBlock(encryption);
      if (!SealedBlocks.isSealed(block)) { // a secret field stays unset until its key arrives
        missingKeys.add(encryption);
      }
    }
    return block;
  }

  /**
   * Rejects CIDs with another codec: the log stores block CIDs in one form only, and the Go node
   * finds no block by another form.
   */
  private static void requireBlock(Cid cid) {
    if (cid.codec() != Cid.DAG_CBOR) {
      throw MergeSource.fault("the CID of a block must have the codec dag-cbor");
    }
  }
}
