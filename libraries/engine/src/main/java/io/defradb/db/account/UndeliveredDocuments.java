package io.defradb.db.account;

import io.defradb.db.DeliveryProgress;
import io.defradb.db.DeliveryProgress.Undelivered;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the documents of a collection whose removal would lose commits. */
public final class UndeliveredDocuments {
  private static final int LISTED_MAX = 100_000;

  private final Transaction snapshot;
  private final CollectionVersion collection;
  private final DeliveryProgress progress;
  private final Undelivered undelivered;
  private final OwnCommits own;

  public UndeliveredDocuments(
      Transaction snapshot, CollectionVersion collection, DeliveryProgress progress) {
    this.snapshot = snapshot;
    this.collection = collection;
    this.progress = progress;
    this.undelivered = progress.undelivered(snapshot, collection);
    this.own = new OwnCommits(snapshot.commits());
  }

  /** Returns those of some documents that have undelivered commits. */
  public List<DocId> among(Collection<DocId> docIds) {
    return undelivered.equals(Undelivered.NONE)
        ? List.of()
        : docIds.stream().filter(this::isUndelivered).toList();
  }

  /** Returns those of some documents that have undelivered commits, or ones to relay to a peer. */
  public List<DocId> among(Collection<DocId> docIds, String peerId) {
    Undelivered unrelayed = progress.unrelayed(snapshot, collection, peerId);
    return docIds.stream()
        .filter(docId -> isUndelivered(docId) || has(docId, unrelayed.afterSeq(), unrelayed.test()))
        .toList();
  }

  /** Returns the first {@value #LISTED_MAX} documents that have undelivered commits. */
  public List<DocId> all() {
    if (undelivered.equals(Undelivered.NONE)) {
      return List.of();
    }
    Set<DocId> found = new LinkedHashSet<>();
    try (LogReader.Entries entries = snapshot.log().after(undelivered.afterSeq())) {
      for (LogEntry entry = entries.next();
          entry != null && found.size() < LISTED_MAX;
          entry = entries.next()) {
        DocId docId = entry.docId();
        if (docId != null
            && OwnCommits.isOwn(entry)
            && !found.contains(docId)
            && snapshot.commits().tip(collection, docId).isPresent()
            && undelivered.test().test(entry)
            && own.isFirstEntry(entry)) {
          found.add(docId);
        }
      }
    }
    return List.copyOf(found);
  }

  private boolean isUndelivered(DocId docId) {
    return has(
        docId, undelivered.afterSeq(), it -> OwnCommits.isOwn(it) && undelivered.test().test(it));
  }

  private boolean has(DocId docId, long afterSeq, Predicate<LogEntry> test) {
    return snapshot
        .commits()
        .tip(collection, docId)
        .filter(tip -> tip.seq() > afterSeq)
        .flatMap(tip -> own.search(tip.heads(), afterSeq, test))
        .isPresent();
  }
}
