package io.defradb.db.retention;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.keys.DocumentKey;
import io.defradb.db.retention.keeper.Claim;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.marker.DocumentMarkers;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.db.retention.marker.Eviction.Custody;
import io.defradb.db.retention.policy.Forgotten;
import io.defradb.db.retention.policy.Forgotten.Knowledge;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.policy.RetentionRecords.Figure;
import io.defradb.document.DocId;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.Cursor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * One pass over the markers of a collection, in which the keepers confirm the evicted documents
 * again. After confirmations have become void it covers all markers, and otherwise those that no
 * keeper had at the last pass. It records the result in the markers and in the account. For one
 * thread at a time.
 */
public final class EvictionAudit {
  /** The reasons of the account that an audit records. */
  static final Set<Notice> REASONS =
      Set.of(Notice.KEEPER_LOST, Notice.KEEPER_UNREACHABLE, Notice.KEEPER_UNVERIFIED);

  private static final Logger LOG = Loggers.get("db");
  private static final int EXAMINED_MAX = 65_536;

  private static final Set<Knowledge> UNTRACED = Set.of(Knowledge.UNKNOWN, Knowledge.NEVER_SEEN);
  private static final DocId FIRST = DocumentKey.docId(new UUID(0, 0));

  private final Database database;
  private final CollectionVersion collection;
  private final List<String> keepers;
  private final List<String> currentKeepers;
  private final long voidCount;
  private final long readableSince;
  private final long movedAt;
  private final long expiredSeq;

  /**
   * The witnesses of the failed keepers, unless they have a marker, have returned, or are erased.
   */
  private List<Claim> witnesses = List.of();

  /** The claims of the {@link ReleasedLosses}. */
  private final List<Claim> released;

  private final boolean areMarkersDue;

  private boolean isWitnessLost;
  private boolean isWitnessOpen;
  private final List<DocId> samples = new ArrayList<>();
  private @Nullable DocId next = FIRST;
  private long markers;
  private long missing;
  private long unconfirmed;

  /** The last log entry of the documents without a marker. Some markers can be far older. */
  private long unmarkedSeq;

  /** The oldest document with a marker, if possible after that entry. */
  private @Nullable DocId oldest;

  private long oldestSeq = Long.MAX_VALUE;
  private boolean isOldestLater;
  private boolean isOldestLost;

  /** Whether an earlier audit has found the oldest document lost, and has judged the others. */
  private boolean wasOldestLost;

  private EvictionAudit(
      Database database,
      Transaction transaction,
      CollectionVersion collection,
      RetentionRecords records,
      Instant now) {
    this.database = database;
    this.collection = collection;
    this.keepers = records.keepers();
    this.currentKeepers = records.currentKeepers();
    this.voidCount = records.voidCount();
    this.readableSince = records.get(Figure.READABLE_SINCE);
    this.movedAt = records.get(Figure.MOVED_AT);
    this.expiredSeq = records.hubExpiry().untilSeq(now.getEpochSecond());
    this.released = new ReleasedLosses(transaction, collection).claims();
    this.areMarkersDue = areMarkersDue(records);
  }

  /** Begins the audits that are due. */
  public static List<EvictionAudit> due(Database database, Instant now) {
    List<EvictionAudit> audits = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      for (CollectionVersion collection : transaction.catalog().active()) {
        var records = new RetentionRecords(transaction, collection);
        if (areMarkersDue(records) || !records.released().isEmpty()) {
          audits.add(new EvictionAudit(database, transaction, collection, records, now));
        }
      }
    }
    return audits;
  }

  private static boolean areMarkersDue(RetentionRecords records) {
    return records.voidCount() > 0 || records.get(Figure.MISSING_DOCUMENTS) > 0;
  }

  /** Returns the entries of the account that audits of a collection have recorded, as sentences. */
  static List<String> findings(Transaction transaction, CollectionVersion collection) {
    return new NoticeStore(transaction)
        .entries().stream()
            .filter(entry -> entry.collection().equals(collection.name()))
            .filter(entry -> Notice.ofAccount(entry.reason()).filter(REASONS::contains).isPresent())
            .map(AccountEntry::text)
            .toList();
  }

  /** Returns the {@link #findings} while a marker names a document that no keeper has confirmed. */
  public static List<String> losses(Transaction transaction, CollectionVersion collection) {
    return new RetentionRecords(transaction, collection).get(Figure.MISSING_DOCUMENTS) > 0
        ? findings(transaction, collection)
        : List.of();
  }

  /**
   * Returns why the keepers cannot return some evicted documents, according to the audits so far;
   * empty if they have all of them, or if the loss is acknowledged.
   */
  public static Optional<String> whyIncomplete(
      Transaction transaction, CollectionVersion collection) {
    List<String> losses = losses(transaction, collection);
    if (!losses.isEmpty()) {
      return Optional.of(
          "no reachable keeper has some evicted documents. To fetch without this error, acknowledge the entry in the status: "
              + String.join(" ", losses));
    }
    return marked(transaction, collection, Custody.LEFT, FIRST, 1).isEmpty()
        ? Optional.empty()
        : Optional.of(
            "some evicted documents are with the hubs of this node's former group. Query them there");
  }

  /** Returns the first evicted documents with a custody, from a DocID on. */
  public static List<DocId> marked(
      Transaction transaction, CollectionVersion collection, Custody custody, DocId from, int max) {
    List<DocId> docIds = new ArrayList<>();
    try (Cursor stored = transaction.markers().evictions(collection.collectionId(), from, null)) {
      while (docIds.size() < max && stored.next()) {
        Eviction marker = transaction.markers().decode(stored.value());
        if (marker.custody() == custody && !marker.heads().isEmpty()) {
          docIds.add(DocumentKey.docId(stored.key()));
        }
      }
    }
    return docIds;
  }

  public String collectionId() {
    return collection.collectionId();
  }

  /** Returns the keepers to ask, former ones included. */
  public List<String> keepers() {
    return keepers;
  }

  /** Returns the keepers that must have responded before a document counts as lost. */
  public List<String> currentKeepers() {
    return currentKeepers;
  }

  public boolean hasNext() {
    return next != null;
  }

  /** Returns the next states to confirm, possibly none. Kafka's documents need no keeper. */
  public List<Claim> next() {
    List<Claim> claims = new ArrayList<>();
    try (Transaction transaction = database.begin(true);
        Cursor stored =
            transaction.markers().evictions(collectionId(), Objects.requireNonNull(next), null)) {
      if (FIRST.equals(next)) {
        readUnmarked(transaction);
        claims.addAll(witnesses);
        claims.addAll(released);
      }
      next = null;
      for (int i = 0; areMarkersDue && next == null && stored.next(); i++) {
        DocId docId = DocumentKey.docId(stored.key());
        if (i == EXAMINED_MAX || claims.size() == ConfirmationRequest.CLAIMS_MAX) {
          next = docId;
        } else {
          examine(docId, transaction.markers().decode(stored.value()), claims);
        }
      }
    }
    return claims;
  }

  /**
   * Markers can expire while an audit waits for its turn, so this is read with the first markers.
   */
  private void readUnmarked(Transaction transaction) {
    var records = new RetentionRecords(transaction, collection);
    unmarkedSeq = records.get(Figure.UNMARKED_SEQ);
    witnesses =
        records.witnessesOfFailed().stream()
            .filter(it -> it.seq() > expiredSeq)
            .filter(it -> UNTRACED.contains(new Forgotten(transaction, collection).of(it.docId())))
            .map(it -> new Claim(it.docId(), it.heads(), false))
            .toList();
  }

  private void examine(DocId docId, Eviction marker, List<Claim> claims) {
    if (marker.heads().isEmpty()) {
      return;
    }
    markers++;
    boolean isLater = marker.seq() > unmarkedSeq;
    if (isLater == isOldestLater ? marker.seq() < oldestSeq : isLater) {
      isOldestLater = isLater;
      oldest = docId;
      oldestSeq = marker.seq();
      wasOldestLost = marker.isLost();
      isOldestLost = wasOldestLost;
    }
    boolean isHidden = marker.mayBeHidden(readableSince);
    if (!marker.isDelivered()
        && ((voidCount > 0 && !isHidden && marker.seq() > expiredSeq)
            || marker.custody() != Custody.KEPT)) {
      claims.add(new Claim(docId, marker.heads(), false));
    }
  }

  /**
   * Records the verdicts on claims.
   *
   * @param lacking those that no keeper has confirmed
   * @param isFinal whether all {@link #currentKeepers} have responded
   */
  public void record(List<Claim> claims, Set<Claim> lacking, boolean isFinal) {
    Map<DocId, Custody> result =
        ConflictRetry.OWN.run(() -> {
          try (Transaction transaction = database.begin(false)) {
            Map<DocId, Custody> stored = store(transaction, claims, lacking, isFinal);
            transaction.commit();
            return stored;
          }
        });
    if (!Collections.disjoint(witnesses, lacking)) {
      isWitnessLost = isFinal;
      isWitnessOpen = !isFinal;
      missing += isFinal ? 0 : 1;
    }
    for (Claim claim : claims) {
      if (claim.docId().equals(oldest) && !released.contains(claim)) {
        // Its marker may have expired meanwhile, or an erasure may have removed it.
        boolean isLost =
            isFinal
                && lacking.contains(claim)
                && database.read(it -> new Forgotten(it, collection).of(claim.docId()))
                    != Knowledge.ERASED;
        Custody unmarked = isLost ? Custody.LOST : Custody.KEPT;
        isOldestLost = result.getOrDefault(oldest, unmarked) == Custody.LOST;
      }
    }
    result.forEach((docId, custody) -> {
      missing += custody == Custody.KEPT || custody == Custody.LEFT ? 0 : 1;
      if (custody == Custody.UNCONFIRMED && unconfirmed++ < NoticeStore.NAMED_MAX) {
        samples.add(docId);
      }
    });
  }

  private Map<DocId, Custody> store(
      Transaction transaction, List<Claim> claims, Set<Claim> lacking, boolean isFinal) {
    Map<DocId, Custody> result = new LinkedHashMap<>();
    List<DocId> lost = new ArrayList<>();
    List<DocId> found = new ArrayList<>();
    for (Claim claim : claims) {
      DocumentMarkers document = transaction.markers().of(collectionId(), claim.docId());
      Eviction marker = document.eviction();
      if (marker != null && marker.heads().equals(claim.heads())) {
        Custody custody =
            lacking.contains(claim) ? custodyIfLacking(marker, isFinal) : Custody.KEPT;
        result.put(claim.docId(), custody);
        if (custody != marker.custody()) {
          Eviction next = marker.with(custody);
          document.put(next);
          if (next.isUnobtainable()) {
            transaction.noteLostStates(collectionId());
          }
          if (custody == Custody.LOST || marker.isLost()) {
            (marker.isLost() ? found : lost).add(claim.docId());
          }
        }
      }
    }
    new ReleasedLosses(transaction, collection)
        .resolve(
            released.stream().filter(it -> claims.contains(it) && !lacking.contains(it)).toList());
    var account = new NoticeStore(transaction);
    account.subtract(Notice.KEEPER_LOST, collection.name(), found);
    account.add(Notice.KEEPER_LOST, collection.name(), lost);
    if (!lost.isEmpty()) {
      new RetentionRecords(transaction, collection).add(Figure.MISSING_DOCUMENTS, lost.size());
      transaction.afterCommit(() ->
          LOG.atError()
              .addKeyValue("Collection", collection.name())
              .addKeyValue("Count", lost.size())
              .log("No keeper has documents that this node has evicted"));
    }
    return result;
  }

  private Custody custodyIfLacking(Eviction marker, boolean isFinal) {
    if (marker.isUnobtainable()) {
      return marker.custody();
    }
    if (marker.custody() == Custody.KEPT && movedAt > 0 && marker.epochSecond() <= movedAt) {
      return Custody.LEFT;
    }
    return isFinal ? Custody.LOST : Custody.UNCONFIRMED;
  }

  /** Ends a complete pass, and returns whether another one is needed later. */
  public boolean finish() {
    ConflictRetry.OWN.commit(
        database,
        transaction -> {
          var records = new RetentionRecords(transaction, collection);
          if (records.voidCount() == voidCount) {
            records.endVoid();
            if (!isWitnessOpen) {
              records.clearFailedKeepers();
            }
          }
          records.set(Figure.MISSING_DOCUMENTS, missing);
          new NoticeStore(transaction)
              .replace(Notice.KEEPER_UNREACHABLE, collection.name(), unconfirmed, samples);
          judgeExpired(transaction, records);
        });
    return missing > 0
        || database.read(it -> !new RetentionRecords(it, collection).released().isEmpty());
  }

  /**
   * Reports the documents whose markers have expired, if they may be lost. Keepers lose their
   * newest data, so these documents are safe if the next marker's document is. If different keepers
   * have confirmed them, the witness of each failed keeper must be safe too. Without any marker
   * there is no evidence of a loss.
   */
  private void judgeExpired(Transaction transaction, RetentionRecords records) {
    if (!isWitnessLost && (oldest == null || (wasOldestLost && isOldestLost))) {
      return;
    }
    boolean isDoubtful = isWitnessLost || isOldestLost;
    var account = new NoticeStore(transaction);
    if (isDoubtful && records.get(Figure.UNMARKED_UNTIL) > 0) {
      long expired = Math.max(0, records.get(Figure.EVICTED_DOCUMENTS) - markers);
      account.replace(Notice.KEEPER_UNVERIFIED, collection.name(), expired, List.of());
    } else if (records.get(Figure.FEWEST_COPIES) == 0) {
      account.replace(Notice.KEEPER_UNVERIFIED, collection.name(), 0, List.of());
    }
  }
}
