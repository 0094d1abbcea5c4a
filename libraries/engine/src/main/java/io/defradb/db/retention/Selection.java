package io.defradb.db.retention;

import io.defradb.acp.Principal;
import io.defradb.db.CommitReader.Tip;
import io.defradb.db.EntryCollections;
import io.defradb.db.Transaction;
import io.defradb.db.account.OwnCommits;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.LogRecord;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.keeper.ConfirmationRequest;
import io.defradb.db.retention.marker.MarkerIndex;
import io.defradb.db.retention.policy.Promises;
import io.defradb.db.retention.policy.RetentionRecords;
import io.defradb.db.retention.removal.Footprint;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the next part of the log, and selects the candidates of one rule. Not thread-safe. */
final class Selection {
  private static final int ENTRIES_MAX = 16_384;

  /** The time in which subscriptions and announcements read an entry. */
  private static final Duration AGE_MIN = Duration.ofSeconds(1);

  private static final Duration RETURNED_FOR = Duration.ofHours(1);

  /** The commits that a size limit leaves to a document, unless the policy has a number. */
  private static final int KEPT_COMMITS = 100;

  /** A size limit does not evict a longer history, because it might not fit again. */
  private static final int EVICTED_HEIGHT_MAX = 10_000;

  /**
   * The commits up to this height create a document, or are increments that several hubs write
   * alike.
   */
  private static final int FIRST_HEIGHTS = 2;

  final CollectionVersion collection;
  final RetentionPolicy policy;
  final Rule rule;
  final Promises promises;

  /** The bytes after which the rule is satisfied. */
  final long excess;

  final Map<DocId, Candidate> candidates = new LinkedHashMap<>();

  /** Entries without blocks whose documents are gone. */
  final List<Long> leftovers = new ArrayList<>();

  /** The Float counters whose commits the rule would cut if it could. */
  final Set<String> uncutCounters = new HashSet<>();

  /** The entry before the first that was examined. */
  long start;

  /** Whether a keeper lacks a document that it has promised. */
  boolean isPromiseBroken;

  /** Whether an examined document has more commits than a size limit leaves to it. */
  boolean hasLongHistory;

  /** The last entry that was examined. */
  long end;

  /** The first entry that must be examined again later. */
  long deferred = Long.MAX_VALUE;

  int examined;
  boolean isAtEnd = true;

  private final Transaction transaction;
  private final Instant now;
  private final DocumentFilter.@Nullable Test filter;
  private final Map<DocId, Optional<Tip>> tips = new HashMap<>();
  private int selected;
  private long bytes;

  Selection(
      RetentionContext context,
      Transaction transaction,
      CollectionVersion collection,
      RetentionPolicy policy,
      Rule rule,
      long excess) {
    this.transaction = transaction;
    this.collection = collection;
    this.policy = policy;
    this.rule = rule;
    this.promises = new RetentionRecords(transaction, collection).promises(policy, collection);
    this.excess = excess;
    this.now = context.clock().instant();
    this.filter =
        policy.filter().isEmpty()
            ? null
            : context.filters().compile(collection, policy.filter(), transaction.catalog());
  }

  /** Examines the entries after a position, until it has selected {@code selectedMax} of them. */
  Selection read(long afterSeq, int selectedMax) {
    start = rule == Rule.PROMISE ? promises.skip(afterSeq) : afterSeq;
    end = start;
    transaction.markers().prepare(collection.collectionId());
    long newest = transaction.log().newestSeq();
    Instant due = now.minus(age());
    try (LogReader.Records records = transaction.log().records(start)) {
      for (LogRecord record = records.next(); isAtEnd && record != null; record = records.next()) {
        List<LogEntry> entries = record.entries();
        LogEntry entry = entries.getLast();
        // An entry from before the clock was set back must not hold up the later entries.
        boolean isFuture = entry.time().isAfter(now.plus(AGE_MIN));
        if ((entry.time().isAfter(due) && !isFuture)
            || (entry.kind() == LogEntry.Kind.GAP && entry.seq() == newest)) {
          break;
        }
        if (isFuture && age().compareTo(AGE_MIN) > 0) {
          defer(entry.seq());
        } else {
          examine(entry, record);
        }
        end = entry.seq();
        isAtEnd =
            ++examined < ENTRIES_MAX
                && selected < selectedMax
                && selected + leftovers.size() < ConfirmationRequest.CLAIMS_MAX
                && bytes < excess;
      }
    }
    return this;
  }

  private Duration age() {
    Duration age =
        rule == Rule.AGE ? policy.evictAfter() : rule == Rule.HISTORY ? policy.keepFor() : null;
    return age == null || age.compareTo(AGE_MIN) < 0 ? AGE_MIN : age;
  }

  /** Leaves an entry and all later entries to the next selection. */
  void endBefore(long seq) {
    end = Math.min(end, seq - 1);
    isAtEnd = false;
  }

  void defer(long seq) {
    deferred = Math.min(deferred, seq);
  }

  private void examine(LogEntry entry, LogRecord record) {
    DocId docId = entry.docId();
    if (entry.kind() == LogEntry.Kind.GAP) {
      leftovers.add(entry.seq());
    }
    if (docId == null
        || entry.kind() == LogEntry.Kind.ERASURE
        || !EntryCollections.of(transaction.catalog(), transaction.commits(), entry)
            .equals(Optional.of(collection.collectionId()))) {
      return;
    }
    Tip tip =
        tips.computeIfAbsent(docId, _ -> transaction.commits().tip(collection, docId)).orElse(null);
    hasLongHistory |= tip != null && tip.height() > KEPT_COMMITS;
    if (tip == null) {
      if (!record.hasBlocks()) {
        leftovers.add(entry.seq());
      }
    } else if (!entry.kind().isDocumentCommit()) {
      defer(entry.seq());
    } else if (entry.seq() == tip.seq() && rule != Rule.HISTORY) {
      examineDocument(entry, docId, tip, Footprint.of(record, null).total());
    } else if (cuts() && isRemovable(entry)) {
      int kept =
          policy.keepCommits() > 0 || (rule == Rule.HISTORY && policy.keepFor() != null)
              ? policy.keepCommits()
              : KEPT_COMMITS;
      boolean isRecent = entry.seq() == tip.seq() || entry.height() > tip.height() - kept;
      List<String> counters = floatCounters(entry);
      if (!counters.isEmpty()) {
        uncutCounters.addAll(isRecent ? List.of() : counters);
      } else if (isRecent) {
        defer(entry.seq());
      } else {
        add(entry, docId, tip, true, Footprint.of(record, null).total());
      }
    }
  }

  /** An unconfirmed cut would keep a document from ever reaching its keeper. */
  private boolean cuts() {
    return rule == Rule.HISTORY
        || rule == Rule.SIZE
        || (rule == Rule.DROP && policy.keepers().isEmpty());
  }

  private boolean isRemovable(LogEntry entry) {
    return entry.height() > FIRST_HEIGHTS
        && entry.op() != LogEntry.Op.DELETE
        && entry.fields().stream().allMatch(name -> collection.field(name).isPresent());
  }

  private List<String> floatCounters(LogEntry entry) {
    return entry.fields().stream()
        .filter(name -> collection.field(name).filter(StoredFields::isFloatCounter).isPresent())
        .toList();
  }

  private void examineDocument(LogEntry entry, DocId docId, Tip tip, long size) {
    boolean hasJustReturned =
        rule == Rule.AGE
            && entry.kind() == LogEntry.Kind.RETURN
            && entry.time().plus(RETURNED_FOR).isAfter(now);
    if (hasJustReturned
        || candidates.containsKey(docId)
        || (cuts() && tip.height() > EVICTED_HEIGHT_MAX)) {
      defer(entry.seq());
    } else if (matches(docId)) {
      add(entry, docId, tip, false, size * Math.clamp(tip.height() - 1, 1L, KEPT_COMMITS));
    }
  }

  private boolean matches(DocId docId) {
    DocumentFilter.Test test = filter;
    return test == null
        || transaction
            .documents(Principal.NODE)
            .get(collection, docId, true)
            .filter(
                document -> test.predicate().test(name -> document.value(collection.indexOf(name))))
            .isPresent();
  }

  private void add(LogEntry entry, DocId docId, Tip tip, boolean isCut, long size) {
    if (isCut
        && entry.seq()
            <= transaction
                .markers()
                .of(collection.collectionId(), docId)
                .number(MarkerIndex.PROMISE)) {
      return;
    }
    Candidate candidate = candidates.computeIfAbsent(docId, _ -> new Candidate(docId, tip, isCut));
    candidate.seqs.add(entry.seq());
    candidate.epochSecond = entry.time().getEpochSecond();
    candidate.isUnsigned =
        tip.heads().size() == 1 && entry.kind() == LogEntry.Kind.DOCUMENT && entry.signer() == null;
    candidate.isOwn = OwnCommits.isOwn(entry);
    candidate.bytes += size;
    bytes += size;
    selected++;
  }
}
