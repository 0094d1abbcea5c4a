package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.dag.SealedBlocks;
import io.defradb.db.CommitAuthorizer;
import io.defradb.db.MergeOutcome.Refusal;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the commits that access control rejects, and all their descendants, from the received
 * commits that are about to be merged. Commits below one that this node signed are not checked
 * against current permissions: the node accepted them before, and receives them again after an
 * older copy of its store was restored. Use one instance for each merge plan.
 */
final class CommitFilter {
  private final MergeContext context;
  private final CommitCollections collections;
  private final CommitAuthorizer authorizer;
  private final List<Refusal> refusals = new ArrayList<>();

  /** Admitted commits that are not below another admitted one. */
  private final Set<Cid> tips = new HashSet<>();

  CommitFilter(MergeContext context, CommitCollections collections, CommitAuthorizer authorizer) {
    this.context = context;
    this.collections = collections;
    this.authorizer = authorizer;
  }

  /** Removes rejected commits from the plan. */
  void apply(MergePlan plan) {
    Map<Cid, Refusal> refused = new LinkedHashMap<>();
    for (MergePlan.Step step : plan.steps()) {
      Block commit = context.source().requireBlock(step.cid());
      CollectionVersion collection = collections.of(commit);
      if (collection.policy() != null
          && commit.delta() instanceof Delta.Composite composite
          && !(authorizer.admits(collection, composite, () -> context.signer(step.cid(), commit))
              && admitsFields(collection, composite.docId(), step.cid(), commit))) {
        String signer = context.signer(step.cid(), commit);
        refused.put(step.cid(), new Refusal(step.cid(), composite.docId(), signer));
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

  private boolean admitsFields(CollectionVersion collection, DocId docId, Cid cid, Block commit) {
    for (DagLink link : commit.links()) {
      boolean isProtected =
          collection.fieldPolicies().containsKey(link.name())
              || (collection.indexOf(link.name()) < 0
                  && SealedBlocks.isSealed(context.source().requireBlock(link.cid())));
      if (isProtected
          && !authorizer.admitsField(collection, docId, link.name(), context.signer(cid, commit))) {
        return false;
      }
    }
    return true;
  }

  private Set<Cid> accepted(MergePlan plan) {
    Set<Cid> accepted = new HashSet<>();
    for (int i = plan.steps().size() - 1; i >= 0; i--) {
      Cid cid = plan.steps().get(i).cid();
      Block commit = context.source().requireBlock(cid);
      if (accepted.contains(cid) || authorizer.isOwn(context.signer(cid, commit))) {
        accepted.addAll(parents(commit));
      }
    }
    return accepted;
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
