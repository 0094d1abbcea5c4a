package io.defradb.replication.gate.scope;

import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.log.LogEntry;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The scope of a filter that fits its collection. */
record FilteredScope(
    Transaction transaction,
    CollectionVersion collection,
    String filter,
    DocumentFilter.Test test,
    Departures departures)
    implements Scope {
  /** Maximum number of commits that are traversed for one document. */
  private static final int COMMITS_MAX = 1_000;

  @Override
  public Map<String, List<Value>> required() {
    return test.required();
  }

  @Override
  public boolean isWhole() {
    return false;
  }

  @Override
  public boolean contains(DocId docId) {
    return find(docId).filter(this::matches).isPresent();
  }

  @Override
  public boolean containsVersion(DocId docId, Cid commit) {
    CommitReader commits = transaction.commits();
    return !commits.isCut(docId)
        && commits
            .entry(commit)
            .filter(it -> docId.equals(it.docId()) && it.height() <= COMMITS_MAX)
            .isPresent()
        && transaction.documents(Principal.NODE).asOf(collection, commit, false, _ -> {}).stream()
            .anyMatch(this::matches);
  }

  @Override
  public long lastSharedSeq(DocId docId) {
    return find(docId)
        .map(document ->
            matches(document)
                ? Long.MAX_VALUE
                : departures.find(new PastDocument(transaction, collection, document), test))
        .orElse(0L);
  }

  @Override
  public boolean wasShared(DocId docId, long seq, long endSeq) {
    return seq <= lastSharedSeq(docId)
        && past(docId).filter(it -> Departures.wasInside(it, test, seq, endSeq)).isPresent();
  }

  @Override
  public boolean wasNeverShared(DocId docId) {
    return past(docId)
        .filter(it -> Departures.wasNeverInside(it.includingBareKey(), test))
        .isPresent();
  }

  private Optional<PastDocument> past(DocId docId) {
    return find(docId).map(document -> new PastDocument(transaction, collection, document));
  }

  @Override
  public List<Cid> sharedHeads(DocId docId, List<Cid> heads) {
    long last = lastSharedSeq(docId);
    if (last == 0) {
      return List.of();
    }
    return last == Long.MAX_VALUE ? heads : headsAt(last, withDeparture(docId, last, heads));
  }

  /**
   * Adds the commit that has moved a document out, because a summary can lack those between it and
   * the heads. A peer that cannot merge it then reports that its copy is outdated.
   */
  private List<Cid> withDeparture(DocId docId, long seq, List<Cid> heads) {
    HistoryCut cut = transaction.markers().of(collection.collectionId(), docId).cut();
    return cut == null || !cut.isSummarized()
        ? heads
        : Stream.concat(heads.stream(), transaction.log().entry(seq).map(LogEntry::cid).stream())
            .distinct()
            .toList();
  }

  /** Returns the heads after a log entry, or only its commit if many commits have followed. */
  private List<Cid> headsAt(long seq, List<Cid> heads) {
    Set<Cid> found = new TreeSet<>();
    Set<Cid> covered = new HashSet<>();
    Set<Cid> seen = new HashSet<>(heads);
    Deque<Cid> open = new ArrayDeque<>(heads);
    while (!open.isEmpty()) {
      if (seen.size() > COMMITS_MAX) {
        return transaction.log().entry(seq).map(LogEntry::cid).stream().toList();
      }
      Cid cid = open.remove();
      LogEntry entry = transaction.commits().entry(cid).orElse(null);
      if (entry == null) { // it was cut, and another branch may have undelivered commits
        continue;
      }
      if (entry.seq() <= seq) {
        found.add(cid);
        covered.addAll(entry.heads());
      } else {
        entry.heads().stream().filter(seen::add).forEach(open::add);
      }
    }
    found.removeAll(covered);
    return List.copyOf(found);
  }

  /** Returns a document. A deleted one has its last values. */
  private Optional<StoredDocument> find(DocId docId) {
    return transaction.documents(Principal.NODE).get(collection, docId, true);
  }

  private boolean matches(StoredDocument document) {
    return test.predicate().test(name -> document.value(collection.indexOf(name)));
  }
}
