package io.defradb.db.erasure;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.FirstCommit;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records how a document has reached a node, before the document is erased.
 *
 * @param firstSeq the log entry before which the node did not have the document; 0 if it is unknown
 * @param firstSender the ID of the peer that has delivered that entry; empty for this node
 * @param senders the IDs of the peers that have delivered commits
 * @param signers the DIDs that have signed commits
 */
public record DocumentTrace(
    DocId docId,
    long firstSeq,
    String firstSender,
    Evidence evidence,
    Set<String> senders,
    Set<String> signers) {
  /** A longer history is not examined, and counts as incomplete. */
  private static final int COMMITS_MAX = 500;

  /** The amount that a node knows about a document's past. Each level includes the earlier ones. */
  public enum Evidence {
    /** The node may have had the document, and has no sign of it. */
    NONE,
    /** The node has had the document. */
    PRESENCE,
    /** The history of each field shows all values that it has had on this node, or a gap. */
    VALUES,
    /** The whole history was examined, so all senders and signers are known. */
    COMPLETE
  }

  /** Returns whether the evidence reaches a level. */
  public boolean has(Evidence level) {
    return evidence.compareTo(level) >= 0;
  }

  /** Returns the trace of a document that may have been anywhere at any time. */
  static DocumentTrace unknown(DocId docId) {
    return undated(docId, Evidence.NONE);
  }

  private static DocumentTrace undated(DocId docId, Evidence evidence) {
    return new DocumentTrace(docId, 0, "", evidence, Set.of(), Set.of());
  }

  /** Reads the trace of a document; empty if this node cannot have had the document. */
  static Optional<DocumentTrace> read(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    var forgotten = new Forgotten(transaction, collection);
    boolean isPastKnown = forgotten.causes().isEmpty();
    return switch (forgotten.of(docId)) {
      case STORED, CUT ->
          Optional.of(
              isPastKnown
                  ? ofStored(transaction, collection, docId)
                  : undated(docId, Evidence.PRESENCE));
      case EVICTED -> Optional.of(undated(docId, Evidence.PRESENCE));
      case ERASED -> isPastKnown ? Optional.empty() : Optional.of(unknown(docId));
      case UNKNOWN -> Optional.of(unknown(docId));
      case NEVER_SEEN -> Optional.empty();
    };
  }

  private static DocumentTrace ofStored(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    CommitReader commits = transaction.commits();
    CommitReader.Tip tip = commits.tip(collection, docId).orElseThrow();
    Set<String> senders = new TreeSet<>();
    Set<String> signers = new TreeSet<>();
    Set<Cid> seen = new HashSet<>(tip.heads());
    Deque<Cid> open = new ArrayDeque<>(tip.heads());
    boolean isComplete = !commits.isCut(docId);
    while (!open.isEmpty() && seen.size() <= COMMITS_MAX) {
      LogEntry entry = commits.entry(open.remove()).orElse(null);
      isComplete &= entry != null && entry.kind() == LogEntry.Kind.DOCUMENT;
      if (entry != null) {
        sender(entry).ifPresent(senders::add);
        Optional.ofNullable(entry.signer()).ifPresent(signers::add);
        entry.heads().stream().filter(seen::add).forEach(open::add);
      }
    }
    // A document that has returned after an eviction was on this node before its first entry.
    Optional<LogEntry> first =
        FirstCommit.entry(transaction, collection, docId)
            .filter(entry -> entry.kind() == LogEntry.Kind.DOCUMENT);
    // A summary drops the losing heads of fields, and leaves no gap in their place.
    HistoryCut cut = transaction.markers().of(collection.collectionId(), docId).cut();
    Evidence partial =
        first.isEmpty() || (cut != null && cut.isSummarized())
            ? Evidence.PRESENCE
            : Evidence.VALUES;
    return new DocumentTrace(
        docId,
        first.map(LogEntry::seq).orElse(0L),
        first.flatMap(DocumentTrace::sender).orElse(""),
        isComplete && open.isEmpty() ? Evidence.COMPLETE : partial,
        senders,
        signers);
  }

  private static Optional<String> sender(LogEntry entry) {
    return entry.origin() instanceof Origin.Remote remote
        ? Optional.of(remote.peerId())
        : Optional.empty();
  }
}
