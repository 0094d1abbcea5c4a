package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.db.CommitAdmission;
import io.defradb.db.MergeOutcome;
import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;
import io.defradb.db.WriteFilter;
import io.defradb.db.apply.ApplyContext;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Presents a summary to an admission. Its commits are judged by their authors. Nothing proves the
 * rest of it, so that is judged like an unsigned update by the sender. Not thread-safe.
 */
final class SummarizedCommits implements OfferedCommits {
  private final MergeContext context;
  private final ApplyContext target;
  private final CollectionVersion collection;
  private final DocId docId;
  private final List<PlannedCommit> commits;
  private final Statement statement;
  private final @Nullable DocumentRecord before;
  private final DocumentRecord after;

  /** Whether its commits, with all of their blocks, determine the values of the summary. */
  private final boolean hasAllValues;

  /** Whether the summary consists of its signed commits alone. */
  private final boolean isProven;

  /** Whether the sender has delivered the heads of the stored document. */
  private final boolean isContinued;

  /** The sender's claim that the commits have a history, with these changes of counters. */
  private record Statement(CollectionVersion collection, Block block, List<String> counters)
      implements OfferedCommit {
    @Override
    public @Nullable String signer() {
      return null;
    }

    @Override
    public @Nullable String author() {
      return null;
    }

    @Override
    public List<String> protectedFields() {
      return counters.stream().filter(collection.fieldPolicies()::containsKey).toList();
    }

    @Override
    public boolean isPending() {
      return false;
    }
  }

  /**
   * Creates the offer before the summary is applied.
   *
   * @param counters the names of the counters that the summary changes
   * @param namesBlocks whether the summary claims to include blocks that its commits do not prove
   * @param before the stored document; {@code null} if there is none
   * @param after the record to which the summary is applied
   */
  SummarizedCommits(
      MergeContext context,
      ApplyContext target,
      CollectionVersion collection,
      DocId docId,
      List<PlannedCommit> commits,
      List<String> counters,
      boolean namesBlocks,
      @Nullable DocumentRecord before,
      DocumentRecord after,
      boolean isContinued) {
    this.context = context;
    this.target = target;
    this.collection = collection;
    this.docId = docId;
    this.commits = commits;
    this.before = before;
    this.after = after;
    this.isContinued = isContinued;
    this.hasAllValues =
        counters.isEmpty()
            && !commits.isEmpty()
            && commits.stream()
                .flatMap(commit -> commit.block().links().stream())
                .allMatch(link ->
                    context.source().raw(link.cid()) != null
                        || context.source().isApplied(link.cid()));
    this.isProven = hasAllValues && !namesBlocks;
    var update = new Delta.Composite(docId, 1, collection.versionId(), Delta.Composite.ACTIVE);
    this.statement =
        new Statement(collection, new Block(update, List.of(), List.of(), null, null), counters);
  }

  /**
   * Returns what the document's policy rejects. The sender's own claim is named by {@code head}.
   */
  List<MergeOutcome.Refusal> refusals(CommitAdmission admission, Cid head) {
    List<MergeOutcome.Refusal> refusals = new ArrayList<>();
    if (collection.policy() != null) {
      for (PlannedCommit commit : commits) {
        if (!admission.isAuthorized(commit)) {
          refusals.add(new MergeOutcome.Refusal(commit.cid(), docId, commit.signer()));
        }
      }
      if (!hasAllValues && !admission.isAuthorized(statement)) {
        refusals.add(new MergeOutcome.Refusal(head, docId, null));
      }
    }
    return refusals;
  }

  @Override
  public List<OfferedCommit> list() {
    return isProven
        ? List.copyOf(commits)
        : Stream.<OfferedCommit>concat(commits.stream(), Stream.of(statement)).toList();
  }

  @Override
  public void requireRoom() {
    target.sizeLimits().requireRoom(collection);
  }

  /**
   * The versions that the authors have changed are unknown. So the document must have matched an
   * author's filter in any version before the author's first commit. A later version counts too,
   * unless another node has put the document outside the filter.
   */
  @Override
  public Optional<OfferedCommit> findOutsideFilter(Cid deliveredTip, WriteFilter.Lookup filters) {
    List<OfferedCommit> offered = list();
    Set<String> tested = new HashSet<>();
    for (int i = 0; i < offered.size(); i++) {
      WriteFilter filter = filters.of(collection, null, offered.get(i).author()).orElse(null);
      if (filter != null && tested.add(filter.json()) && !passes(filter, i)) {
        return Optional.of(offered.get(i));
      }
    }
    return Optional.empty();
  }

  private boolean passes(WriteFilter filter, int index) {
    return matches(filter, before)
        || (isContinued && matches(filter, after))
        || filter.hasMatched().test(docId)
        || matchesAfterAny(filter, isContinued ? commits : commits.subList(0, index));
  }

  /** Ignores a version in which a tested field is unset, because its commit may be cut. */
  private boolean matchesAfterAny(WriteFilter filter, List<PlannedCommit> added) {
    DocumentRecord record = before == null ? DocumentRecord.create() : before.copy();
    var version =
        new AuthoredDocument(
            context, collection, record, Set.copyOf(new HeadSet(record.heads()).cids()));
    for (PlannedCommit commit : added) {
      version.add(commit.block());
      if (version.matches(filter, true)) {
        return true;
      }
    }
    return false;
  }

  private boolean matches(WriteFilter filter, @Nullable DocumentRecord record) {
    return record != null
        && filter.predicate().test(name -> AuthoredDocument.value(collection, record, name));
  }
}
