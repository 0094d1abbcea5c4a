package io.defradb.db.retention.keeper;

import io.defradb.db.BlockMerger;
import io.defradb.db.CommitReader.Tip;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Deliveries;
import io.defradb.db.feed.Feed;
import io.defradb.db.log.LogEntry;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.keeper.Confirmation.Progress;
import io.defradb.db.retention.keeper.Confirmation.Verdict;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.HistoryCut;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.secret.FieldKeys;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.KeyValueStore.Durability;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Confirms documents that are on this node's disk, so that another node can forget them.
 * Thread-safe.
 */
public record Keeper(Database database, KeyValueStore store, Feed feed) {
  /** Judges the claims. What it confirms survives a power failure. */
  public Confirmation confirm(ConfirmationRequest request) {
    if (!store.isPersistent()) {
      return Confirmation.refusal("it has its store in memory");
    }
    if (!request.isPreview()) {
      ConflictRetry.OWN.execute(() -> promise(request));
    }
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion collection =
          transaction.catalog().activeById(request.collectionId()).orElse(null);
      if (collection == null) {
        return Confirmation.refusal("it lacks the collection");
      }
      var records = new RetentionRecords(transaction, collection);
      RetentionPolicy own = forgetting(records);
      if (own != null && !own.canKeep()) {
        return Confirmation.refusal(
            "it forgets the collection itself, without waiting for a connector");
      }
      String ownConnector = own == null ? "" : own.connector();
      String connector = request.connector().isEmpty() ? ownConnector : request.connector();
      Deliveries.Delivered delivered =
          connector.isEmpty()
              ? new Deliveries.Delivered(Long.MAX_VALUE, Long.MAX_VALUE, "")
              : feed.delivered(transaction.local(), connector, collection);
      transaction.markers().prepare(collection.collectionId());
      var judge =
          new Judge(
              transaction,
              transaction.merger(),
              collection,
              delivered,
              own != null && connector.equals(ownConnector),
              !FieldKeys.of(transaction, collection).missingAfter(null, 1).isEmpty());
      List<Verdict> verdicts = request.claims().stream().map(judge::of).toList();
      if (!request.isPreview() && !verdicts.stream().allMatch(Verdict.MISSING::equals)) {
        store.write(records.keeperMark(), Durability.SYNC);
      }
      return new Confirmation(delivered.blockingReason(), own != null, verdicts);
    }
  }

  /** Returns this node's policy, unless it only removes documents that have expired for all. */
  private static @Nullable RetentionPolicy forgetting(RetentionRecords records) {
    RetentionPolicy policy = records.policy();
    return policy == null || records.hubExpiry().explains(policy) ? null : policy;
  }

  /**
   * Keeps this node's own retention from removing the history that the claims rely on. It reads no
   * document in the write, so writers cannot delay it.
   */
  private void promise(ConfirmationRequest request) {
    try (Transaction snapshot = database.begin(true);
        Transaction write = database.begin(false)) {
      CollectionVersion collection =
          write.catalog().activeById(request.collectionId()).orElse(null);
      if (collection == null) {
        return;
      }
      RetentionPolicy own = forgetting(new RetentionRecords(write, collection));
      for (Claim claim : request.claims()) {
        Tip tip =
            claim.isCut() && (own == null || own.canKeep())
                ? snapshot.commits().tip(collection, claim.docId()).orElse(null)
                : null;
        if (tip != null) {
          DocumentMarkers markers = write.markers().of(collection.collectionId(), claim.docId());
          // Without a promise the caller would store fingerprints, which a summary makes needless.
          HistoryCut cut = markers.cut();
          long seq = own == null && (cut == null || cut.isSummarized()) ? tip.seq() : 0;
          if (seq > markers.number(MarkerIndex.PROMISE)) {
            markers.put(MarkerIndex.PROMISE, seq);
          }
        }
      }
      write.commit();
    }
  }

  /**
   * Judges the claims of one request. {@code isOwnConnector} is true if this node has forgotten
   * only what that connector has delivered.
   */
  private record Judge(
      Transaction transaction,
      BlockMerger merger,
      CollectionVersion collection,
      Deliveries.Delivered delivered,
      boolean isOwnConnector,
      boolean lacksAnyKey) {
    Verdict of(Claim claim) {
      if (claim.heads().isEmpty()) {
        return Verdict.MISSING;
      }

      DocumentMarkers markers = transaction.markers().of(collection.collectionId(), claim.docId());
      Tip tip = transaction.commits().tip(collection, claim.docId()).orElse(null);
      if (tip == null) {
        Eviction eviction = markers.eviction();
        return eviction != null
                && eviction.isDelivered()
                && !claim.isCut()
                && claim.heads().stream().allMatch(eviction::contains)
            ? new Verdict(
                isOwnConnector ? Progress.DELIVERED : Progress.of(eviction.seq(), delivered), false)
            : Verdict.MISSING;
      }
      HistoryCut cut = markers.cut();
      long seq = tip.heads().equals(claim.heads()) ? tip.seq() : seq(claim, markers, tip);
      boolean lacksKeys =
          lacksAnyKey && !FieldKeys.of(transaction, collection).missing(claim.docId(), 1).isEmpty();
      if (seq == 0 || lacksKeys || (cut != null && !cut.isDelivered())) {
        return Verdict.MISSING;
      }
      Progress progress = Progress.of(seq, delivered);
      if (progress == Progress.DELIVERED
          && !merger.unappliedFields(collection, claim.docId()).isEmpty()) {
        progress = Progress.STORED; // Kafka lacks these values
      }
      return new Verdict(progress, claim.isCut() && seq <= markers.number(MarkerIndex.PROMISE));
    }

    /** Returns a log entry at which the document had the claimed heads; 0 if it lacks one. */
    private long seq(Claim claim, DocumentMarkers markers, Tip tip) {
      long seq = 0;
      for (Cid head : claim.heads()) {
        LogEntry entry = transaction.commits().entry(head).orElse(null);
        if (entry != null && claim.docId().equals(entry.docId()) && merger.isApplied(head)) {
          seq = Math.max(seq, entry.seq());
        } else if (markers.fingerprint(head) > 0) {
          seq = Math.max(seq, isOwnConnector ? Math.max(1, delivered.throughSeq()) : tip.seq());
        } else {
          return 0;
        }
      }
      return seq;
    }
  }
}
