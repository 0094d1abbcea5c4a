package io.defradb.replication.job.replicator;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.account.DerivedEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.local.GroupedTable;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.Problem;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents that a replicator's position has passed although its peer does not show them,
 * and tells the failed pushes from those that need an operator. Not thread-safe.
 */
final class UnconfirmedDocuments {
  /** Each list is read up to this length. */
  private static final int READ_MAX = 10_000;

  private final Transaction transaction;
  private final @Nullable PeerId peer;
  private final ReplicatorState state;
  private @Nullable List<Document> documents;
  private boolean isTruncated;

  /**
   * A document with its newest log entry.
   *
   * @param reason {@code null} if its push has failed, and is repeated
   */
  record Document(
      DocId docId, CollectionVersion collection, CommitReader.Tip tip, @Nullable Notice reason) {}

  UnconfirmedDocuments(Transaction transaction, @Nullable PeerId peer, ReplicatorState state) {
    this.transaction = transaction;
    this.peer = peer;
    this.state = state;
  }

  /** Returns whether the peer has not stored the newest commits of a document. */
  boolean isMissing(DocId docId) {
    return peer != null
        && (PeerEntries.PENDING.of(peer).contains(transaction.local(), docId.text())
            || PeerEntries.REJECTED.of(peer).contains(transaction.local(), docId.text()));
  }

  /** Returns the log position after which the commits of a pending document are unacknowledged. */
  long pendingAfter(DocId docId) {
    return Optional.ofNullable(peer)
        .flatMap(it -> ReplicatorStore.pendingAfter(transaction.local(), it, docId.text()))
        .orElse(state.cursor());
  }

  Stream<Document> failed() {
    return documents().stream().filter(it -> it.reason == null);
  }

  Set<DocId> unacceptedDocuments() {
    return documents().stream()
        .filter(it -> it.reason != null)
        .map(Document::docId)
        .collect(Collectors.toSet());
  }

  List<DerivedEntry> unaccepted() {
    List<DerivedEntry> entries = new ArrayList<>();
    for (Notice reason : List.of(Notice.REJECTED, Notice.NOT_APPLIED)) {
      documents().stream()
          .filter(it -> it.reason == reason)
          .collect(Collectors.groupingBy(it -> it.collection.name()))
          .forEach((name, found) ->
              entries.add(
                  new DerivedEntry(
                      reason,
                      name,
                      found.size(),
                      found.stream().map(Document::docId).toList(),
                      found.stream().mapToLong(it -> it.tip.seq()).max().orElse(0))));
    }
    return entries;
  }

  /**
   * Returns a position up to which the peer has stored the commits within a collection's filter. It
   * is 0 while the rights of a fleet select other documents than that filter.
   */
  long confirmedSeq(String collectionId) {
    if (peer == null || state.backfill().containsKey(collectionId)) {
      return 0;
    }
    String filter = state.filter(collectionId);
    Map<String, String> scopes = PeerEntries.SCOPES.of(peer).all(transaction.local());
    List<Document> all = documents();
    if (isTruncated || !scopes.getOrDefault(collectionId, filter).equals(filter)) {
      return 0;
    }
    return all.stream()
        .filter(it -> it.collection.collectionId().equals(collectionId) && isMissing(it.docId))
        .flatMap(it -> it.tip.heads().stream())
        .flatMap(head -> transaction.commits().entry(head).stream())
        .mapToLong(entry -> entry.seq() - 1)
        .reduce(state.position(collectionId), Math::min);
  }

  private List<Document> documents() {
    if (documents == null) {
      documents = peer == null ? List.of() : read(peer);
    }
    return documents;
  }

  private List<Document> read(PeerId target) {
    Map<String, Document> found = new TreeMap<>();
    List<String> failed = names(PeerEntries.PENDING, target);
    Set<String> unadmitted = failed.isEmpty() ? Set.of() : unadmitted(target);
    for (String name : failed) {
      add(found, name, null);
      Document document = found.get(name);
      if (document != null
          && (unadmitted.contains(name) || unadmitted.contains(document.collection.name()))) {
        add(found, name, Notice.REJECTED);
      }
    }
    names(PeerEntries.UNAPPLIED, target).forEach(name -> add(found, name, Notice.NOT_APPLIED));
    names(PeerEntries.REJECTED, target).forEach(name -> add(found, name, Notice.REJECTED));
    return List.copyOf(found.values());
  }

  private List<String> names(GroupedTable<PeerId, String, ?> list, PeerId target) {
    List<String> names = list.of(target).keys(transaction.local(), null, READ_MAX);
    isTruncated |= names.size() == READ_MAX && !list.equals(PeerEntries.UNAPPLIED);
    return names;
  }

  /**
   * Returns the documents that the peer does not admit, which are retried like failed pushes. It
   * also has the names of the collections with more such documents than the problems list.
   */
  private Set<String> unadmitted(PeerId target) {
    Set<String> names = new HashSet<>();
    Map<String, Integer> counts = new TreeMap<>();
    for (List<Problem> problems :
        PeerEntries.PROBLEMS.of(target).all(transaction.local()).values()) {
      for (Problem problem : problems) {
        if (problem.cause() == Notice.NOT_AUTHORIZED) {
          names.add(problem.docId());
          if (counts.merge(problem.collection(), 1, Integer::sum)
              >= ReplicatorProblems.SIMILAR_MAX) {
            names.add(problem.collection());
          }
        }
      }
    }
    return names;
  }

  private void add(Map<String, Document> found, String name, @Nullable Notice reason) {
    var docId = new DocId(name);
    CommitReader commits = transaction.commits();
    commits
        .collectionOf(docId)
        .filter(id -> state.covers(id, docId))
        .flatMap(transaction.catalog()::activeById)
        .flatMap(it -> commits.tip(it, docId).map(tip -> new Document(docId, it, tip, reason)))
        .ifPresent(document -> found.put(name, document));
  }
}
