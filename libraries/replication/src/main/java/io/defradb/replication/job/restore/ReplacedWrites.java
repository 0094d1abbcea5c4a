package io.defradb.replication.job.restore;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.Conflict;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.Problem;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Finds the lost writes of a hub of which no concurrent head is left. A write that equals a lost
 * commit is that commit, so a lost deletion can follow it. A summary keeps only the winning head of
 * a field.
 *
 * @param self this node's DID
 * @param restoredSeq see {@link RestorePoint#seq}
 */
record ReplacedWrites(Transaction transaction, String self, long restoredSeq) {
  private static final String EQUAL =
      "changes that this hub had lost by a restore have replaced a write that it may have made"
          + " after the restore. Write the value again if it is needed";
  private static final String SUMMARIZED =
      "a write of this hub was replaced when the summary of a cut history was merged. Write the value again if"
          + " it is needed. Field: ";

  /** Returns whether a log entry has a returned commit, or a received commit with conflicts. */
  static boolean mayConcern(LogEntry entry, String self) {
    return entry.kind() == LogEntry.Kind.DOCUMENT
        && entry.origin() instanceof Origin.Remote
        && (self.equals(entry.signer()) || !entry.conflicts().isEmpty());
  }

  /** Returns the lost writes, for entries that have passed {@link #mayConcern}, oldest first. */
  List<Problem> find(List<LogEntry> entries) {
    List<Problem> found = new ArrayList<>();
    Map<DocId, LogEntry> lastReturned = new LinkedHashMap<>();
    for (LogEntry entry : entries) {
      for (Conflict conflict : entry.conflicts()) {
        LoggedCollection.active(transaction, entry)
            .filter(it -> !it.isSecret(conflict.field()) && isDropped(it, entry, conflict))
            .ifPresent(it -> found.add(problem(it, entry, SUMMARIZED + conflict.field())));
      }
      if (self.equals(entry.signer()) && entry.op() == LogEntry.Op.DELETE) {
        lastReturned.put(docId(entry), entry);
      }
    }
    for (LogEntry entry : lastReturned.values()) {
      LoggedCollection.active(transaction, entry)
          .filter(it -> replacesNewWrite(it, entry))
          .ifPresent(it -> found.add(problem(it, entry, EQUAL)));
    }
    return found;
  }

  /**
   * Returns whether a summary has removed the head of this node's losing write. Its commits from
   * before the restore do not count, because the winner may follow them in the cut history.
   */
  private boolean isDropped(CollectionVersion collection, LogEntry entry, Conflict conflict) {
    HistoryCut cut = transaction.markers().of(collection.collectionId(), docId(entry)).cut();
    return conflict.isWon()
        && cut != null
        && cut.isSummarized()
        && writers(docId(entry), conflict.field()).stream().noneMatch(OwnCommits::isOwn)
        && transaction
            .commits()
            .entry(conflict.other())
            .filter(it -> OwnCommits.isOwn(it) && it.seq() > restoredSeq)
            .isPresent();
  }

  /** Returns whether a returned deletion follows a write since the restore, and is not reported. */
  private boolean replacesNewWrite(CollectionVersion collection, LogEntry returned) {
    DocId docId = docId(returned);
    var own = new OwnCommits(transaction.commits());
    var account = new NoticeStore(transaction);
    List<Cid> heads = transaction.commits().compositeHeads(docId).orElse(List.of());
    return heads.size() == 1
        && own.hasAny(returned.heads(), restoredSeq, write -> true)
        && Stream.of(Notice.DELETED_ID, Notice.DELETED_DOCUMENT)
            .noneMatch(reason -> account.isShown(reason, collection.name(), docId));
  }

  /** Returns the entries of the commits that have written the heads of a field. */
  private List<LogEntry> writers(DocId docId, String field) {
    CommitReader commits = transaction.commits();
    return commits.heads(docId).stream()
        .flatMap(heads -> heads.fields().stream())
        .filter(it -> it.fieldName().equals(field))
        .flatMap(it -> it.heads().stream())
        .flatMap(head -> commits.entry(head).stream())
        .toList();
  }

  private static DocId docId(LogEntry entry) {
    return Objects.requireNonNull(entry.docId());
  }

  private static Problem problem(CollectionVersion collection, LogEntry entry, String detail) {
    return new Problem(Notice.LOST_WRITE, collection.name(), docId(entry).text(), "", "", detail);
  }
}
