package io.defradb.db.merge;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the commit with which a document has reached this node. */
public final class FirstCommit {
  private FirstCommit() {}

  /** Returns where the first commit of a document came from; empty if it is not stored. */
  public static Optional<Origin> origin(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    return entry(transaction, collection, docId).map(LogEntry::origin);
  }

  /**
   * Returns the log entry of a document's first commit on this node; empty if it is not stored.
   * Several nodes can create the same document, so its history can have several roots.
   */
  public static Optional<LogEntry> entry(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    List<Cid> heads =
        transaction.commits().tip(collection, docId).map(CommitReader.Tip::heads).orElse(List.of());
    return entry(
        transaction.commits(),
        heads,
        heads.isEmpty() ? null : transaction.markers().of(collection.collectionId(), docId).cut());
  }

  static Optional<LogEntry> entry(CommitReader commits, List<Cid> heads, @Nullable HistoryCut cut) {
    List<Cid> parents = new ArrayList<>(heads);
    if (cut != null) {
      if (cut.first().isEmpty()) {
        return Optional.empty(); // the oldest commit above the cut is not the first
      }
      parents.addAll(cut.first());
    }
    TreeMap<Long, LogEntry> unvisited = new TreeMap<>();
    LogEntry oldest = null;
    while (true) {
      parents.forEach(cid -> commits.entry(cid).ifPresent(it -> unvisited.put(it.seq(), it)));
      if (unvisited.isEmpty()) {
        return Optional.ofNullable(oldest);
      }
      oldest = unvisited.pollLastEntry().getValue();
      parents.clear();
      parents.addAll(oldest.heads());
    }
  }
}
