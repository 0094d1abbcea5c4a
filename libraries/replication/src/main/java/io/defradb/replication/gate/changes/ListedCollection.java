package io.defradb.replication.gate.changes;

import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects the heads of one collection for a page: those of the documents that the client has
 * selected and may read. Not thread-safe.
 */
final class ListedCollection {

  private final Transaction transaction;
  private final CollectionVersion collection;
  private final Scope scope;
  private final Predicate<DocId> isVisible;
  private final Predicate<DocId> mayKnowRemoved;

  /** A peer that creates a key again did not have the document when its move was listed. */
  private final Predicate<LogEntry> isOfPeer;

  private final List<Scope> filters;
  private final List<Slice> slices;
  private final Map<DocId, ChainHeads> matching = new LinkedHashMap<>();
  private final Map<DocId, ChainHeads> others = new LinkedHashMap<>();
  private final Room room;
  private @Nullable DocId unexamined;
  private @Nullable Cid since;

  /** Creates an empty list of the documents that match all {@code filters}. */
  ListedCollection(PeerView view, CollectionVersion collection, List<Scope> filters, Room room) {
    HeadSelection listing = view.listing(collection, false);
    this.transaction = view.transaction();
    this.collection = collection;
    this.scope = view.scope(collection.collectionId());
    this.isVisible = listing.isVisible().and(listing.isListed());
    this.mayKnowRemoved = docId -> view.mayKnowRemoved(collection, docId);
    this.isOfPeer = view::hasDelivered;
    this.filters = filters;
    this.room = room;
    this.slices = view.slices(collection, filters);
  }

  List<Slice> slices() {
    return slices;
  }

  /** Returns the description of the entries for which a request waits. */
  Poll.Followed followed() {
    return new Poll.Followed(collection, slices, filters.stream().map(Scope::filter).toList());
  }

  /** Begins a new list: with the existing documents, or in the log for a client that evicts. */
  PullPosition.Progress begin(Instant now) {
    Optional<LogWindow> recent =
        room.equals(Room.UNLIMITED)
            ? Optional.empty()
            : LogWindow.of(sample(), room, transaction, now);
    since = recent.map(LogWindow::since).orElse(null);
    return recent
        .map(it -> new PullPosition.Progress(it.seq(), null))
        .orElseGet(() -> PullPosition.Progress.beforeExisting(transaction.log().newestSeq()));
  }

  /** DocIDs are hashes, so the first documents are a random sample. */
  private LogWindow.Sample sample() {
    List<DocId> first = new ArrayList<>();
    transaction
        .slices()
        .scanHeads(
            collection,
            slices,
            ChainHeads.COLLECTION,
            null,
            (docId, heads) -> first.add(docId) && first.size() < PageBudget.EXAMINATIONS_MAX);
    return new LogWindow.Sample(
        first.stream()
            .filter(docId -> isVisible.test(docId) && matches(docId))
            .flatMap(docId -> transaction.commits().tip(collection, docId).stream())
            .toList(),
        first.size() < PageBudget.EXAMINATIONS_MAX ? 1 : 1 / ChainHeads.shareUpTo(first.getLast()));
  }

  /**
   * Adds existing documents, and returns the DocID at which to continue; {@code null} = all were
   * examined.
   */
  @Nullable DocId addExisting(DocId from, PageBudget budget) {
    transaction
        .slices()
        .scanHeads(
            collection,
            slices,
            from,
            null,
            (docId, heads) -> {
              if (!budget.tryExamine()) {
                DocId rounded = ChainHeads.roundDown(docId);
                unexamined = rounded.compareTo(from) > 0 ? rounded : docId;
                return false;
              }
              if (isVisible.test(docId) && matches(docId)) {
                add(matching, docId, scope.sharedHeads(docId, heads), budget);
              }
              return true;
            });
    if (unexamined == null) {
      addOwnChain(budget);
    }
    return unexamined;
  }

  /** Adds the document of a log entry in its current state. */
  void addChanged(LogEntry entry, OwnCommits omitted, PageBudget budget) {
    DocId docId = entry.docId();
    if (docId == null) {
      addOwnChain(budget);
    } else if (!matching.containsKey(docId)
        && !omitted.contains(entry, collection, transaction)
        && isVisible.test(docId)) {
      if (matches(docId)) {
        add(matching, docId, heads(docId), budget);
      } else if (concernsFormerMatch(entry)
          && (isOfPeer.test(entry) || entry.seq() <= scope.lastSharedSeq(docId))) {
        add(others, docId, heads(docId), budget);
      }
    }
  }

  /** Describes the visible documents among those named, whether or not they match. */
  HeadsResult headsOf(List<DocId> docIds) {
    return new HeadsResult(
        docIds.stream()
            .filter(isVisible)
            .map(docId -> new ChainHeads(docId, heads(docId)))
            .filter(chain -> !chain.heads().isEmpty())
            .toList(),
        docIds.stream().filter(this::isEvicted).filter(mayKnowRemoved).toList());
  }

  private boolean isEvicted(DocId docId) {
    return transaction.markers().of(collection.collectionId(), docId).eviction() != null;
  }

  PullPage.Part toPart(boolean isAccepted) {
    return new PullPage.Part(
        isAccepted, true, "", List.copyOf(matching.values()), List.copyOf(others.values()), since);
  }

  /** Adds the commits of a branchable collection itself, which name all its documents. */
  private void addOwnChain(PageBudget budget) {
    if (collection.isBranchable()
        && filters.isEmpty()
        && scope.isWhole()
        && isVisible.test(ChainHeads.COLLECTION)) {
      add(
          matching,
          ChainHeads.COLLECTION,
          transaction.commits().collectionHeads(collection),
          budget);
    }
  }

  private static void add(
      Map<DocId, ChainHeads> list, DocId docId, List<Cid> heads, PageBudget budget) {
    if (!heads.isEmpty() && list.put(docId, new ChainHeads(docId, heads)) == null) {
      budget.listed(heads.size());
    }
  }

  private List<Cid> heads(DocId docId) {
    return transaction
        .commits()
        .tip(collection, docId)
        .map(tip -> scope.sharedHeads(docId, tip.heads()))
        .orElse(List.of());
  }

  private boolean matches(DocId docId) {
    return filters.stream().allMatch(filter -> filter.contains(docId));
  }

  /** Returns whether an entry deletes its document or changes a field that a filter may test. */
  private boolean concernsFormerMatch(LogEntry entry) {
    return entry.op() == LogEntry.Op.DELETE
        || entry.kind() == LogEntry.Kind.ACCESS
        || entry.op() == LogEntry.Op.UPDATE && entry.fields().stream().anyMatch(this::isTested);
  }

  private boolean isTested(String field) {
    return filters.stream().anyMatch(filter -> filter.filter().contains(field));
  }
}
