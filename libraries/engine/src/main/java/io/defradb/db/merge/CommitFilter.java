package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitAdmission;
import io.defradb.db.MergeOutcome.Refusal;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the commits that an admission does not authorize, and all their descendants, from the
 * received commits that are about to be merged. Commits below one that this node signed are not
 * checked against current permissions: the node accepted them before, and receives them again after
 * an older copy of its store was restored. Use one instance for each merge plan.
 */
final class CommitFilter {
  private final MergeContext context;
  private final CommitCollections collections;
  private final CommitAdmission admission;
  private final List<Refusal> refusals = new ArrayList<>();

  /** Admitted commits that are not below another admitted one. */
  private final Set<Cid> tips = new HashSet<>();

  CommitFilter(MergeContext context, CommitCollections collections, CommitAdmission admission) {
    this.context = context;
    this.collections = collections;
    this.admission = admission;
  }

  /** Removes rejected commits from the plan. */
  void apply(MergePlan plan) {
    Map<Cid, Refusal> refused = new LinkedHashMap<>();
    for (MergePlan.Step step : plan.steps()) {
      PlannedCommit commit = planned(step.cid());
      DocId docId = commit.docId();
      if (commit.collection().policy() != null
          && docId != null
          && !admission.isAuthorized(commit)) {
        refused.put(step.cid(), new Refusal(step.cid(), docId, commit.signer()));
      }
    }
    if (!refused.isEmpty()) {
      refused.keySet().removeAll(accepted(plan));
    }
    if (!refused.isEmpty()) {
      refusals.addAll(refused.values());
      removeCommits(refused.keySet(), plan);
    }
  }

  private PlannedCommit planned(Cid cid) {
    Block block = context.source().requireBlock(cid);
    return new PlannedCommit(context, cid, block, collections.of(block));
  }

  private Set<Cid> accepted(MergePlan plan) {
    Set<Cid> accepted = acceptedByLater(plan);
    for (var step : plan.steps().reversed()) {
      Cid cid = step.cid();
      PlannedCommit commit = planned(cid);
      if (accepted.contains(cid) || admission.isOwn(commit)) {
        accepted.addAll(parents(commit.block()));
      }
    }
    return accepted;
  }

  /** Returns the planned commits that are parents of own or accepted ones of later steps. */
  private Set<Cid> acceptedByLater(MergePlan plan) {
    MergeSource source = context.source();
    Set<Cid> accepted = new HashSet<>();
    Cid delivered = source.step().delivered();
    Set<Cid> planned = plan.steps().stream().map(MergePlan.Step::cid).collect(Collectors.toSet());
    var walk =
        new HistoryWalk(
            delivered == null ? List.of() : List.of(delivered),
            cid -> planned.contains(cid) || source.isApplied(cid) ? null : source.block(cid));
    for (HistoryWalk.Visit next = walk.next(); next != null; next = walk.next()) {
      if (accepted.remove(next.cid()) || isOwn(next)) {
        accepted.addAll(next.block().heads());
      }
    }
    return accepted;
  }

  private boolean isOwn(HistoryWalk.Visit later) {
    boolean isOwn = admission.isOwn(planned(later.cid()));
    context.forgetSigner(later.cid());
    return isOwn;
  }

  private void removeCommits(Set<Cid> refused, MergePlan plan) {
    Set<Cid> removed = new HashSet<>(refused);
    for (MergePlan.Step step : plan.steps()) {
      List<Cid> parents = parents(context.source().requireBlock(step.cid()));
      if (removed.contains(step.cid()) || parents.stream().anyMatch(removed::contains)) {
        removed.add(step.cid());
      } else {
        tips.removeAll(parents);
        tips.add(step.cid());
      }
    }
    plan.removeCommits(removed);
  }

  /** Returns the commits that must be applied before this one. */
  private static List<Cid> parents(Block commit) {
    List<Cid> parents = new ArrayList<>(commit.heads());
    if (commit.delta() instanceof Delta.Collection) {
      parents.addAll(commit.links().stream().map(DagLink::cid).collect(Collectors.toList()));
    }
    return parents;
  }

  List<Refusal> refusals() {
    return refusals;
  }

  /** Returns the commits to merge next, after {@code applied} ones. */
  List<Cid> left(Set<Cid> applied) {
    return tips.stream().filter(tip -> !applied.contains(tip)).sorted().toList();
  }
}
