package io.defradb.db.retention;

import io.defradb.db.CommitReader.Tip;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.policy.HubExpiry;
import io.defradb.db.retention.policy.Promises;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.db.retention.policy.Witness;
import io.defradb.db.retention.removal.HistoryRemoval;
import io.defradb.db.retention.removal.Removal;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Removes the approved candidates of a selection in one transaction, unless they have changed
 * since. Not thread-safe.
 */
final class Execution {
  /** The first entry that the pass must examine again before it continues. */
  long repeatFrom = Long.MAX_VALUE;

  boolean isBlocked;
  long freedBytes;
  int cutCommits;
  final List<DocId> evicted = new ArrayList<>();

  /** Why the first remaining candidate waits; empty if none does. */
  String reason = "";

  private final RetentionContext context;
  private final Removal removal;
  private final Selection selection;
  private final CollectionVersion collection;
  private final boolean isUnconfirmed;
  private final long epochSecond;
  private final RetentionRecords records;
  private final HubExpiry expiry;
  private final Map<String, Witness> witnesses = new TreeMap<>();
  private int expiringMarkers;
  private int lastingMarkers;
  private int fingerprints;
  private int cutDocuments;

  Execution(RetentionContext context, Removal removal, Selection selection) {
    this.context = context;
    this.removal = removal;
    this.selection = selection;
    this.collection = selection.collection;
    this.records = new RetentionRecords(removal.transaction(), collection);
    this.expiry = records.hubExpiry();
    this.isUnconfirmed =
        selection.rule == Rule.DROP
            || !(selection.policy.isConfirmed() || expiry.explains(selection.policy));
    this.epochSecond = context.clock().instant().getEpochSecond();
  }

  Execution run() {
    Transaction transaction = removal.transaction();
    if (!transaction.catalog().activeById(collection.collectionId()).equals(Optional.of(collection))
        || !selection.policy.equals(records.policy())) {
      repeatFrom = 1;
      return this;
    }
    if (selection.isPromiseBroken) {
      records.add(Figure.VOID_PROMISES, 1);
    }
    Promises promises = records.promises(selection.policy, collection);
    boolean arePromisesVoid = !promises.hasBasisOf(selection.promises);
    if (selection.rule.isInAdvance() && selection.policy.maxBytes() > 0 && !arePromisesVoid) {
      addConfirmedParts(promises);
    }
    transaction.markers().prepare(collection.collectionId());
    for (Candidate candidate : selection.candidates.values()) {
      long first = candidate.seqs.getFirst();
      if (arePromisesVoid && (candidate.isPromised || selection.rule == Rule.PROMISE)) {
        repeatFrom = Math.min(repeatFrom, first);
      } else if (candidate.outcome instanceof Candidate.Waiting waiting) {
        postpone(first, waiting);
      } else if (removal.log().isFull() || removal.log().bytes() >= selection.excess) {
        repeatFrom = Math.min(repeatFrom, first);
      } else if (candidate.outcome instanceof Candidate.Confirmed confirmed
          && selection.rule != Rule.PROMISE) {
        apply(candidate, confirmed);
      }
    }
    freedBytes += removal.log().bytes();
    selection.leftovers.forEach(removal.log()::remove);
    witnesses.values().forEach(records::setWitness);
    records.add(Figure.CUT_COMMITS, cutCommits);
    records.add(Figure.EXPIRING_MARKERS, expiringMarkers);
    records.add(Figure.LASTING_MARKERS, lastingMarkers);
    records.add(Figure.FINGERPRINTS, fingerprints);
    freedBytes -= (long) fingerprints * FingerprintExpiry.FINGERPRINT_BYTES;
    records.add(
        isUnconfirmed ? Figure.DROPPED_DOCUMENTS : Figure.EVICTED_DOCUMENTS, evicted.size());
    // An order cannot find the entry of a value whose replacement was cut from the log.
    context
        .orders()
        .noteRemoved(
            transaction.catalog().shortId(collection.collectionId()),
            evicted.size() + cutDocuments);
    if (!evicted.isEmpty()) {
      context.peers().forget(transaction, collection, evicted);
      if (isUnconfirmed) {
        records.set(Figure.UNMARKED_UNTIL, epochSecond);
        removal.deleteKeys(Set.copyOf(evicted));
        new NoticeStore(transaction)
            .add(
                Notice.DROPPED_UNCONFIRMED,
                collection.name(),
                transaction.undelivered(collection, evicted));
      } else if (selection.policy.connector().isEmpty()) {
        records.noteEviction(selection.policy);
      }
    }
    return this;
  }

  private void addConfirmedParts(Promises promises) {
    long start = selection.start;
    for (Candidate candidate : selection.candidates.values()) {
      if (!(candidate.outcome instanceof Candidate.Confirmed)) {
        promises.add(start, candidate.tip.seq() - 1);
        start = candidate.tip.seq();
      }
    }
    promises.add(start, selection.end);
    records.setPromises(promises);
  }

  private void postpone(long seq, Candidate.Waiting waiting) {
    reason = reason.isEmpty() ? waiting.reason() : reason;
    if (waiting.isBlocking()) {
      isBlocked = true;
      repeatFrom = Math.min(repeatFrom, seq);
    } else {
      selection.defer(seq);
    }
  }

  private Eviction.Author author(Candidate candidate) {
    if (candidate.isOwn) {
      return Eviction.Author.THIS_NODE;
    }
    var own = new OwnCommits(removal.transaction().commits());
    return candidate.isUnsigned && !own.hasAny(candidate.tip.heads(), 0, _ -> true)
        ? Eviction.Author.UNSIGNED_PEER
        : Eviction.Author.PEER;
  }

  private void apply(Candidate candidate, Candidate.Confirmed confirmed) {
    Transaction transaction = removal.transaction();
    DocumentMarkers markers = transaction.markers().of(collection.collectionId(), candidate.docId);
    Tip tip = candidate.tip;
    if (candidate.isCut) {
      HistoryRemoval cut = removal.cut(collection, candidate.docId).orElse(null);
      List<Long> kept = candidate.seqs;
      if (cut != null) {
        kept =
            cut.keep(candidate.fieldHeads)
                .remove(candidate.seqs, confirmed.isWhole() ? tip : null, confirmed.isDelivered());
        fingerprints += cut.fingerprints();
      }
      kept.forEach(selection::defer);
      int removed = candidate.seqs.size() - kept.size();
      cutCommits += removed;
      cutDocuments += removed > 0 ? 1 : 0;
    } else if (!transaction.commits().tip(collection, candidate.docId).equals(Optional.of(tip))
        || markers.number(MarkerIndex.PROMISE) != DocumentMarkers.NONE) {
      selection.defer(tip.seq());
    } else if (selection.rule == Rule.HANDOVER) {
      if (markers.number(MarkerIndex.HANDOVER) != tip.seq()) {
        markers.put(MarkerIndex.HANDOVER, tip.seq());
      }
    } else {
      // Creating an unchanged document again repeats its only commit, which is harmless.
      boolean isLasting =
          tip.height() > 1
              && !selection.policy.options().contains(RetentionPolicy.Option.WRITE_ONCE);
      Eviction marker =
          removal.evict(
              collection,
              candidate.docId,
              new Eviction(
                  Eviction.State.EVICTED,
                  isUnconfirmed ? List.of() : tip.heads(),
                  List.of(),
                  tip.seq(),
                  epochSecond,
                  isLasting,
                  confirmed.isDelivered(),
                  Eviction.Custody.KEPT,
                  author(candidate),
                  Eviction.Status.UNKNOWN));
      evicted.add(candidate.docId);
      if (!confirmed.isDelivered()) {
        candidate.onlyKeepers.forEach(
            id -> witnesses.put(id, new Witness(id, candidate.docId, tip.heads(), tip.seq())));
        if (expiry.date(tip.seq(), candidate.epochSecond, epochSecond)) {
          records.setHubExpiry(expiry);
        }
      }
      if (!isUnconfirmed) {
        expiringMarkers += isLasting ? 0 : marker.units();
        lastingMarkers +=
            MarkerExpiry.Kind.LASTING.includes(marker, selection.policy) ? marker.units() : 0;
        freedBytes -= (long) marker.units() * Eviction.UNIT_BYTES;
      }
    }
  }
}
