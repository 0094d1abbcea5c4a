package io.defradb.replication.job.account;

import io.defradb.acp.Principal;
import io.defradb.db.CommitReader;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.account.DeliveryMarks;
import io.defradb.db.account.Notice;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.replication.job.replicator.Backlog;
import io.defradb.replication.job.replicator.PushProgress;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a commit that this node has made is withheld, in one collection and snapshot. A
 * commit is withheld if the current filter does not send it, and no earlier filter has delivered
 * it. Not thread-safe.
 */
final class WithheldRule {
  final Transaction transaction;
  final CollectionVersion collection;
  final DeliveryMarks marks;

  /** The current filter; {@code null} if the collection is not sent. */
  final @Nullable String filter;

  private final Scopes scopes;
  private final Scope scope;
  private final boolean isOfDevice;
  private final Map<String, Long> earlier = new TreeMap<>();

  /** The backlog of a sync, whose last push of a document includes changes outside the filter. */
  private final @Nullable Backlog syncBacklog;

  WithheldRule(Outbound outbound, CollectionVersion collection, Scopes scopes) {
    Destinations destinations = outbound.destinations;
    this.transaction = outbound.transaction;
    this.collection = collection;
    this.scopes = scopes;
    this.isOfDevice = destinations.kind() == Destinations.Kind.DEVICE;
    this.filter = destinations.pushed().get(collection.name());
    this.marks = DeliveryMarks.read(transaction.local(), collection.collectionId());
    // The backlog has the whole collection while a filter does not fit it.
    this.scope =
        filter == null
            ? Scope.EMPTY
            : Optional.of(scopes.matching(transaction, collection, filter))
                .filter(fitting -> !fitting.equals(Scope.EMPTY))
                .orElse(Scope.WHOLE);
    this.syncBacklog =
        destinations.kind() == Destinations.Kind.SYNC && filter != null
            ? outbound.backlogs.getFirst()
            : null;
    earlier.putAll(marks.delivered());
    earlier.remove(DeliveryMarks.UNFILTERED);
    for (PeerId peer : destinations.peers().stream().flatMap(Optional::stream).toList()) {
      var progress = new PushProgress(transaction, peer);
      if (!progress.filter(collection.collectionId()).equals(filter)) { // it is not changed yet
        progress
            .delivered(collection.collectionId())
            .ifPresent(mark -> earlier.merge(mark.filter(), mark.seq(), Math::max));
      }
    }
    if (filter != null) {
      earlier.remove(filter);
    }
  }

  /** Returns whether the rule can withhold anything. */
  boolean isRestrictive() {
    return !scope.isWhole();
  }

  /** Returns a string that differs if the rule can decide otherwise on an unchanged document. */
  String signature() {
    return collection.versionId() + " " + filter + " " + earlier;
  }

  /**
   * Returns why the change of a log entry is withheld; empty if it is not. A grant or a revocation
   * needs only a flow, because the rights of a document are also sent after it has left a filter.
   */
  Optional<Notice> reason(LogEntry entry, DocId docId, long ruleSeq) {
    if (entry.kind() == LogEntry.Kind.ACCESS) {
      return filter == null
              && !(entry.origin() instanceof Origin.Remote)
              && !transaction.access().isExternal()
          ? reason(docId, entry.seq(), ruleSeq)
          : Optional.empty();
    }
    return OwnCommits.isOwn(entry)
        ? reason(docId, entry.seq(), ruleSeq)
            .filter(_ -> new OwnCommits(transaction.commits()).isFirstEntry(entry))
        : Optional.empty();
  }

  /**
   * Returns an own head that must be judged again after a received commit. If that commit branches
   * from a cut history, the history may no longer show that the head was made within the filter.
   */
  Optional<LogEntry> affectedHead(LogEntry entry, DocId docId) {
    CommitReader commits = transaction.commits();
    return entry.origin() instanceof Origin.Remote && commits.isCut(docId)
        ? commits.compositeHeads(docId).orElse(List.of()).stream()
            .flatMap(head -> commits.entry(head).stream())
            .filter(head -> OwnCommits.isOwn(head) && head.seq() < entry.seq())
            .findFirst()
        : Optional.empty();
  }

  /**
   * Returns why the commit at a log position is withheld; empty if it is not. A deleted document
   * that no peer knows needs no delivery.
   *
   * @param ruleSeq an earlier flow may have sent the creations up to this position without an
   *     acknowledgement, so a device must ask its hub about them
   */
  Optional<Notice> reason(DocId docId, long seq, long ruleSeq) {
    long sharedSeq = scope.lastSharedSeq(docId);
    if (seq <= sharedSeq || isDelivered(docId, seq)) {
      return Optional.empty();
    }
    StoredDocument document = find(docId).orElse(null);
    if (document == null
        || unsentCreation(document).filter(it -> !isOfDevice || it.seq() > ruleSeq).isPresent()) {
      return Optional.empty();
    }
    if (syncBacklog != null && syncBacklog.isSentOutsideFilter(collection, document, seq)) {
      return Optional.empty();
    }
    return Optional.of(
        filter == null
            ? Notice.NO_FLOW
            : sharedSeq > 0 ? Notice.LEFT_FILTER : Notice.OUTSIDE_FILTER);
  }

  /**
   * Returns whether a commit is not sent now, and counts as delivered by an earlier filter. The
   * marks also cover the deleted documents that have only existed outside the current filter.
   */
  boolean wasDelivered(DocId docId, long seq, long ruleSeq) {
    return isRestrictive()
        && seq > scope.lastSharedSeq(docId)
        && isDelivered(docId, seq)
        && find(docId).flatMap(this::unsharedCreation).filter(it -> it.seq() > ruleSeq).isEmpty();
  }

  /** Returns whether a commit outside the filter may still go with its document's last push. */
  boolean isUndecided(LogEntry entry, DocId docId) {
    return syncBacklog != null && syncBacklog.isQueued(collection, docId, entry.seq());
  }

  private boolean isDelivered(DocId docId, long seq) {
    return seq <= marks.completeSeq()
        || seq <= DeliveryMarks.confirmedSeq(transaction.local(), collection.collectionId(), docId)
        || earlier.entrySet().stream()
            .anyMatch(mark ->
                seq <= mark.getValue()
                    && scopes
                        .matching(transaction, collection, mark.getKey())
                        .wasShared(docId, seq, mark.getValue()));
  }

  /** Returns this node's creation of a deleted document, if nothing of it is known to be sent. */
  Optional<LogEntry> unsentCreation(DocId docId) {
    return find(docId).flatMap(this::unsentCreation);
  }

  private Optional<LogEntry> unsentCreation(StoredDocument document) {
    return unsharedCreation(document).filter(it -> !isDelivered(document.docId(), it.seq()));
  }

  /** Returns this node's creation of a deleted document that was never within the filter. */
  private Optional<LogEntry> unsharedCreation(StoredDocument document) {
    DocId docId = document.docId();
    if (!document.isDeleted() || !scope.wasNeverShared(docId)) {
      return Optional.empty();
    }
    CommitReader commits = transaction.commits();
    return commits
        .tip(collection, docId)
        .flatMap(tip -> new OwnCommits(commits).creation(tip.heads()))
        .filter(OwnCommits::isOwn);
  }

  private Optional<StoredDocument> find(DocId docId) {
    return transaction.documents(Principal.NODE).get(collection, docId, true);
  }
}
