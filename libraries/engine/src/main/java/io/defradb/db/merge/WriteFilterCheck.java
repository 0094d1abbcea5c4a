package io.defradb.db.merge;

import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitAccess;
import io.defradb.db.WriteFilter;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.KeyedCreation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks the received commits of one document against the filters of their authors. A commit passes
 * in one of three cases:
 *
 * <ol>
 *   <li>The document matches on this node.
 *   <li>It matched in the version that the author has changed. The result then does not depend on
 *       the order in which concurrent commits arrive. If that version is cut, any version counts.
 *   <li>It matches after this commit or a later one of the delivery, and it is new or was put
 *       outside the filter by an author with the same filter.
 * </ol>
 *
 * <p>Not thread-safe.
 */
final class WriteFilterCheck {
  private final MergeContext context;
  private final WriteFilter.Lookup filters;
  private final CollectionVersion collection;
  private final DocId docId;
  private final List<Cid> commits;
  private final @Nullable DocumentRecord stored;
  private final Set<Cid> base = new HashSet<>();
  private final AuthoredDocument authored;

  /** The filters that a later version must match, by their JSON. */
  private final Map<String, WriteFilter> awaited = new HashMap<>();

  /**
   * Prepares the check.
   *
   * @param record the stored document; {@code null} if this node lacks it
   * @param commits the commits that this transaction applies to it, parents first
   */
  WriteFilterCheck(
      MergeContext context,
      WriteFilter.Lookup filters,
      CollectionVersion collection,
      DocId docId,
      @Nullable DocumentRecord record,
      List<Cid> commits) {
    this.context = context;
    this.filters = filters;
    this.collection = collection;
    this.docId = docId;
    this.commits = commits;
    this.stored = record;
    commits.forEach(cid -> base.addAll(block(cid).heads()));
    commits.forEach(base::remove);
    this.authored =
        new AuthoredDocument(
            context, collection, record == null ? DocumentRecord.create() : record.copy(), base);
  }

  /** Returns whether all commits pass. {@code deliveredTip} is the newest delivered commit. */
  boolean passes(Cid deliveredTip) {
    for (int i = 0; i < commits.size(); i++) {
      Cid cid = commits.get(i);
      Block commit = block(cid);
      String signer = context.author(cid, commit);
      WriteFilter filter = filters.of(collection, null, signer).orElse(null);
      if (filter != null && !awaited.containsKey(filter.json()) && !matchesBefore(filter, commit)) {
        if (stored != null && (commit.heads().isEmpty() || !mayReturn(filter, signer, i))) {
          return false;
        }
        awaited.put(filter.json(), filter);
      }
      advance(commit, i < commits.size() - 1);
    }
    if (!awaited.isEmpty()) {
      advanceThroughRest(deliveredTip);
    }
    return awaited.isEmpty();
  }

  private boolean matchesBefore(WriteFilter filter, Block commit) {
    DocumentRecord record = stored;
    return (record != null
            && filter.predicate().test(name -> AuthoredDocument.value(collection, record, name)))
        || (!commit.heads().isEmpty()
            && authored.matches(
                filter,
                commit.heads().stream()
                    .allMatch(cid ->
                        context.source().pruned().cutHeight(cid) <= 0
                            && beginsKeyedCreate(block(cid)))))
        || (!authored.isExact() && filter.hasMatched().test(docId));
  }

  private boolean beginsKeyedCreate(Block commit) {
    return KeyedCreation.mayBegin(
        collection,
        commit.delta().priority(),
        commit.signature() != null,
        commit.links().stream().map(DagLink::name).toList());
  }

  private void advance(Block commit, boolean isFollowed) {
    authored.add(commit);
    awaited
        .values()
        .removeIf(filter -> authored.matches(filter, isFollowed && beginsKeyedCreate(commit)));
  }

  /** Continues with the commits of the delivery that later transactions will apply. */
  private void advanceThroughRest(Cid deliveredTip) {
    MergePlan plan = MergePlan.of(context.source(), deliveredTip);
    if (!plan.missing().isEmpty() || !plan.missingKeys().isEmpty()) {
      return;
    }
    plan.removeCommits(Set.copyOf(commits));
    for (int i = 0; i < plan.steps().size() && !awaited.isEmpty(); i++) {
      Block commit = block(plan.steps().get(i).cid());
      if (docId.equals(CommitAccess.docId(commit.delta()))) {
        advance(commit, true);
      }
    }
  }

  /**
   * Returns whether the fields that have just failed the filter were last written by the author of
   * a commit, or under the same filter. If they were never written, the base commits decide.
   */
  private boolean mayReturn(WriteFilter filter, @Nullable String signer, int index) {
    Set<String> read = authored.testedFields();
    for (int i = index - 1; i >= 0; i--) {
      Block earlier = block(commits.get(i));
      if (earlier.links().stream().anyMatch(link -> read.contains(link.name()))) {
        return hasFilter(filter, null, context.author(commits.get(i), earlier));
      }
    }
    List<Cid> blocks = read.stream().flatMap(name -> authored.heads(name).stream()).toList();
    LogEntry last = null;
    for (Cid cid : blocks.isEmpty() ? base : blocks) {
      LogEntry entry = context.source().entry(cid).orElse(null);
      if (entry == null) {
        return false; // it is part of this transaction, so the batch is split and merged again
      }
      last = last == null || entry.height() > last.height() ? entry : last;
    }
    return last != null
        && ((signer != null && signer.equals(last.signer()))
            || hasFilter(filter, last.origin(), last.signer()));
  }

  private boolean hasFilter(WriteFilter filter, @Nullable Origin origin, @Nullable String signer) {
    return filters
        .of(collection, origin, signer)
        .filter(other -> other.json().equals(filter.json()))
        .isPresent();
  }

  private Block block(Cid cid) {
    return context.source().requireBlock(cid);
  }
}
