package io.defradb.replication.job.replicator;

import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.pacing.FlowGroup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The changes in the next part of the log that a replicator has to push for a group of flows. */
final class LogSegment {
  static final int ENTRIES_MAX = 1024;

  /** The documents with changes that did not come from the peer. */
  final Map<DocId, LogChanges> documents = new LinkedHashMap<>();

  /** The documents with changes from the peer, if a filter has to learn of them. */
  final Set<DocId> received = new HashSet<>();

  /** The IDs of the collections whose own chain has grown. */
  final Set<String> chains = new LinkedHashSet<>();

  /** The sequence number of the last entry. */
  long lastSeq;

  /** The number of entries, and of those that are to be pushed. */
  int entries;

  int changes;

  /** Whether the log continues after this segment. */
  boolean isFull;

  private final ReplicatorState state;

  /** Reads the entries after the position of the flows, as many as fit into a batch. */
  LogSegment(Transaction transaction, PeerId peer, ReplicatorState state, FlowGroup group) {
    this.state = state;
    Origin fromPeer = new Origin.Remote(peer.toString());
    Set<String> flows = group.collectionIds();
    lastSeq = flows.stream().mapToLong(state::position).min().orElseThrow();
    DocId created = null;
    try (LogReader.Entries log = transaction.log().after(lastSeq)) {
      for (LogEntry entry = log.next(); entry != null; entry = log.next()) {
        DocId docId = entry.docId();
        // The two commits of a keyed create stay together, so that the peer shows one change.
        if (hasReachedLimit(group) && !(docId != null && docId.equals(created))) {
          isFull = true;
          break;
        }
        created = entry.heads().isEmpty() ? docId : null;
        lastSeq = entry.seq();
        entries++;
        String flow =
            isSingle(docId)
                ? ReplicatorState.SINGLE_DOCUMENTS
                : LoggedCollection.id(transaction, entry);
        if (!flows.contains(flow) || lastSeq <= state.position(flow)) {
          continue;
        }
        if (!entry.origin().equals(fromPeer)) {
          add(entry, flow);
        } else if (docId != null && !state.filters().isEmpty()) {
          received.add(docId);
        }
      }
    }
  }

  private boolean hasReachedLimit(FlowGroup group) {
    return entries >= ENTRIES_MAX
        || documents.size() >= PushBatch.DOCUMENTS_MAX
        || changes >= group.changesMax();
  }

  private boolean isSingle(@Nullable DocId docId) {
    return docId != null && state.docIds().contains(docId.text());
  }

  private void add(LogEntry entry, String flow) {
    changes++;
    DocId docId = entry.docId();
    if (flow.equals(ReplicatorState.SINGLE_DOCUMENTS)
        ? !isSingle(docId) // a dropped collection
        : isAhead(docId, state.backfill().get(flow))) {
      return;
    }
    if (entry.kind() == LogEntry.Kind.COLLECTION) {
      if (!state.isFiltered(flow)) { // it names all documents
        chains.add(flow);
      }
    } else if (docId != null) {
      documents.computeIfAbsent(docId, id -> new LogChanges()).add(entry);
    }
  }

  /**
   * Returns whether the push of existing documents will still reach a document, and then send its
   * current state.
   *
   * @param docId {@code null} for the collection's own chain, which comes last
   * @param last the last existing document that was pushed, {@code null} = all were
   */
  static boolean isAhead(@Nullable DocId docId, @Nullable String last) {
    return last != null && (docId == null || docId.text().compareTo(last) > 0);
  }

  /** The commits of one document in a part of the log. Not thread-safe. */
  static final class LogChanges {
    private final Set<Cid> commits = new LinkedHashSet<>();
    private final Set<Cid> parents = new HashSet<>();

    private long lastSeq;

    void add(LogEntry entry) {
      Cid cid = entry.cid();
      if (cid != null) {
        commits.add(cid);
        lastSeq = entry.seq();
        parents.addAll(entry.heads());
      }
    }

    /** Returns the sequence number of the newest commit; 0 = none. */
    long lastSeq() {
      return lastSeq;
    }

    boolean contains(Cid cid) {
      return commits.contains(cid);
    }

    /**
     * Replaces the heads that come later in the log by the newest commits of this part. A backlog
     * then sends each commit once, after its parents. The peer acknowledges a long history in
     * parts, so retention need not wait for its end.
     *
     * @param endSeq the end of this part
     */
    List<Cid> headsAtEnd(List<Cid> current, long endSeq, CommitReader reader) {
      if (commits.isEmpty() || commits.containsAll(current)) {
        return current;
      }
      Set<Cid> heads = new LinkedHashSet<>(current);
      if (!heads.removeIf(head -> reader.entry(head).filter(it -> it.seq() > endSeq).isPresent())) {
        return current;
      }
      commits.stream().filter(cid -> !parents.contains(cid)).forEach(heads::add);
      return new ArrayList<>(heads);
    }
  }
}
