package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.heap.PeerMemory;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Traverses the DAG of a commit received from a peer to list the unapplied commits, parents first,
 * and the blocks and encryption keys that are missing. If the history has too many blocks to track,
 * the plan covers only its oldest part, and names waypoints for the rest.
 */
final class MergePlan {
  /** The blocks between two waypoints; about those of one transaction with small commits. */
  private static final int PART_BLOCKS_MAX = 1_000;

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

  /** Commits between the steps and the delivered tips, oldest first, and then those tips. */
  private List<Cid> later = List.of();

  /** A commit whose parents are being traversed. */
  private record Open(Step step, Deque<Cid> parents) {}

  private MergePlan(MergeSource source, List<Cid> tips) {
    this.source = source;
    this.tips = tips;
  }

  /** Plans the merge of {@code tip}. Throws PEER_FAULT if a block cannot be part of a commit. */
  static MergePlan of(MergeSource source, Cid tip) {
    requireBlock(tip);
    return of(source, source.pruned().tips(tip), source.step().limits().trackedBlocks());
  }

  private static MergePlan of(MergeSource source, List<Cid> tips, int blocksMax) {
    var plan = new MergePlan(source, tips);
    List<Cid> tooLong = List.of();
    for (int i = 0; i < tips.size() && tooLong.isEmpty(); i++) {
      tooLong = plan.walk(tips.get(i), blocksMax);
    }
    if (tooLong.isEmpty()) {
      return plan;
    }
    plan = new MergePlan(source, tips);
    List<Cid> waypoints = plan.survey(tips, blocksMax);
    if (waypoints.isEmpty()) {
      waypoints = plan.survey(tooLong, blocksMax);
    }
    if (waypoints.isEmpty()) { // a few commits with very many links
      return of(source, tips, Integer.MAX_VALUE);
    }
    source.step().notePartialPlan();
    MergePlan oldest = of(source, waypoints.subList(0, 1), blocksMax);
    oldest.later =
        Stream.of(oldest.later, waypoints.subList(1, waypoints.size()), tips)
            .flatMap(List::stream)
            .toList();
    oldest.missing.addAll(plan.missing);
    oldest.missingKeys.addAll(plan.missingKeys);
    oldest.bytes = plan.bytes;
    return oldest;
  }

  /**
   * Checks a whole history without tracking its blocks. Returns commits that divide it into parts
   * which a plan can cover, oldest first.
   */
  private List<Cid> survey(List<Cid> roots, int blocksMax) {
    Deque<Cid> waypoints = new ArrayDeque<>();
    var walk = new HistoryWalk(roots, this::readUnapplied);
    int partMax = Math.min(PART_BLOCKS_MAX, blocksMax / 4);
    int blocks = 0;
    for (HistoryWalk.Visit next = walk.next();
        next != null && missing.size() < blocksMax;
        next = walk.next()) {
      if (blocks >= partMax) {
        waypoints.addFirst(next.cid());
        blocks = 0;
      }
      blocks += 1 + surveyLinks(next.block());
      seen.clear();
      fieldParents.clear();
    }
    return List.copyOf(waypoints);
  }

  /** Checks the blocks that a commit links to, and returns their number. */
  private int surveyLinks(Block commit) {
    int blocks = commit.links().size();
    if (commit.delta() instanceof Delta.Composite) {
      checkFields(commit);
      return blocks;
    }
    for (DagLink link : commit.links()) {
      Block composite = readUnapplied(link.cid());
      if (composite != null) {
        checkFields(composite);
        blocks += composite.links().size();
      }
    }
    return blocks;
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
    return !steps.isEmpty() && steps.getLast().isChain();
  }

  /**
   * Returns what to merge after the first {@code applied} steps: commits of the same kind, at most
   * about {@code commitsMax} steps apart, and the planned ones. This keeps the traversal below each
   * of them short.
   */
  List<Cid> stages(int applied, int commitsMax) {
    // The following commits may be much smaller than those that have filled this transaction.
    int distance = Math.min(commitsMax, Math.max(applied, (steps.size() - applied) / 8));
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
      stages.add(steps.getLast().cid());
    }
    stages.addAll(later);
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

  /**
   * Adds the steps of a tip. Gives up beyond {@code blocksMax}, and then returns the newest commit
   * of the document that it was traversing, or the tip.
   */
  private List<Cid> walk(Cid tip, int blocksMax) {
    Deque<Open> path = new ArrayDeque<>();
    open(path, tip);
    while (!path.isEmpty()) {
      if (seen.size() > blocksMax) {
        Stream<Step> composites = path.stream().map(Open::step).filter(step -> !step.isChain());
        return List.of(composites.map(Step::cid).findFirst().orElse(tip));
      }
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
    return List.of();
  }

  private void open(Deque<Open> path, Cid cid) {
    Block block = seen.add(cid) ? readUnapplied(cid) : null;
    if (block == null) {
      return;
    }
    source.step().use((1L + block.links().size()) * PeerMemory.BLOCK_BYTES);
    Deque<Cid> parents = new ArrayDeque<>(block.heads());
    boolean isChain = block.delta() instanceof Delta.Collection;
    if (isChain) {
      block.links().forEach(link -> parents.add(link.cid()));
    } else {
      checkFields(block);
    }
    path.addLast(new Open(new Step(cid, isChain), parents));
  }

  /** Returns {@code null} if a commit is applied, missing, or known to wait for a key. */
  private @Nullable Block readUnapplied(Cid cid) {
    Block block = source.isApplied(cid) ? null : read(cid);
    if (block == null) {
      return null;
    }
    Set<Cid> awaited = source.awaitedKeys(cid, block);
    if (!awaited.isEmpty()) {
      awaited.forEach(this::addMissingKey);
      isWaiting = true;
      return null; // otherwise a pending history would be traversed again for each new commit
    }
    if (block.delta() instanceof Delta.Field) {
      throw MergeSource.fault("expected the commit of a document, not a field's block");
    }
    return block;
  }

  /** Further keys are found after these have arrived. */
  private void addMissingKey(Cid key) {
    if (missingKeys.size() < source.step().limits().trackedBlocks()) {
      missingKeys.add(key);
    }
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
        addMissingKey(encryption);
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
