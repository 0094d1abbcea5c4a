package io.defradb.db.restore;

import io.defradb.db.CommitReader;
import io.defradb.db.ConflictRetry;
import io.defradb.db.EntryCollections;
import io.defradb.db.Transaction;
import io.defradb.db.apply.HeadSet;
import io.defradb.db.feed.FeedOrigins;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes the documents, types and grants of a restored store back to an earlier point of its log.
 * Each document that has changed since is removed, and its earlier commits are applied again.
 * Revocations, erasures and positions stay as they are. Nothing else may use the store, and after a
 * failure it is unusable.
 */
public final class Rollback {
  /** The log's end after the last rollback. Entries before it are out of order. */
  private static final LocalValue<Long> REWRITTEN =
      LocalValue.of(RecordKind.RESTORE_POSITION, 'r', Codec.U64);

  private static final int ENTRIES_MAX = 1_000;
  private static final long BYTES_MAX = 16L << 20;

  private final StoreDatabase database;
  private final long point;
  private final long end;
  private final Set<String> branchable = new HashSet<>();

  private Rollback(StoreDatabase database, long point) {
    this.database = database;
    this.point = point;
    this.end = database.lastSeq();
  }

  /**
   * The result of a rollback.
   *
   * @param seq the last entry of the log that is not undone
   * @param differences describe the later changes that have stayed, and the rights that have ended
   */
  public record Result(long seq, List<String> differences) {}

  /**
   * Undoes the changes after a point.
   *
   * @param isInexactAccepted whether changes that cannot be undone may stay
   * @throws UnreachablePointException if the store no longer has the state of that point
   */
  public static Result run(StoreDatabase database, RestorePoint wanted, boolean isInexactAccepted) {
    long point;
    Instant time;
    var types = new EarlierTypes();
    List<String> differences = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      point = Math.min(wanted.resolve(transaction.log()), database.lastSeq());
      time = wanted.earliest(transaction.log());
      long rewritten = REWRITTEN.get(transaction.local()).orElse(0L);
      if (point < rewritten) {
        throw unreachable("the node was restored as of an earlier point since then");
      }
      database.inspect(true, view -> types.read(view, point));
      differences.addAll(types.irreversible());
      transaction.catalog().active().stream()
          .filter(it -> !types.isAdded(it.collectionId()))
          .flatMap(it -> LaterRemovals.find(transaction, it, point, time).stream())
          .forEach(differences::add);
      if (wanted instanceof RestorePoint.Time
          && HistoryGap.all(transaction.local()).stream().anyMatch(gap -> gap.contains(time))) {
        differences.add("the node was later restored from a backup that ends before that time");
      }
      if (wanted instanceof RestorePoint.Time
          && ClockJumps.surround(transaction.log(), rewritten, point, time)) {
        differences.add(
            "the node's clock was set back around that time, so later changes can have earlier times (a sequence number is exact for documents)");
      }
    }
    if (!differences.isEmpty() && !isInexactAccepted) {
      throw new UnreachablePointException(differences, true);
    }
    differences.replaceAll(change -> "not undone: " + change);
    if (point < database.lastSeq()) {
      long grants = new RestoredRelationships(database).undoGrants(point, time);
      if (grants > 0) {
        differences.add(
            "removed, because they were granted later, or revoked and granted again: relationships to documents ("
                + grants
                + ")");
      }
      new Rollback(database, point).run(types);
    }
    return new Result(point, differences);
  }

  private static DefraException unreachable(String reason) {
    return new UnreachablePointException(List.of(reason), false);
  }

  private void run(EarlierTypes types) {
    ConflictRetry.OWN.commit(database, transaction -> types.activate(transaction.catalog()));
    for (long done = point; done < end; ) {
      done = undoAfter(done);
    }
    if (!branchable.isEmpty()) {
      resetCollectionHeads();
    }
    ConflictRetry.OWN.commit(database, transaction -> types.complete(transaction.catalog()));
    try (Transaction transaction = database.begin(false)) {
      REWRITTEN.set(transaction.local(), database.lastSeq());
      FeedOrigins.clear(transaction.local());
      transaction.commit();
    }
  }

  /** Undoes the next entries, and returns the number of the last one. */
  private long undoAfter(long done) {
    Map<DocId, EarlierDocument> documents = new LinkedHashMap<>();
    var seqs = new TreeSet<Long>();
    long last = done;
    long bytes = 0;
    try (Transaction transaction = database.begin(true);
        LogReader.Entries entries = transaction.log().after(done)) {
      while (last < end && seqs.size() < ENTRIES_MAX && bytes < BYTES_MAX) {
        LogEntry entry = entries.next();
        if (entry == null || entry.seq() > end) {
          last = end;
          break;
        }
        last = entry.seq();
        DocId docId = entry.docId();
        if (EntryCollections.of(transaction.catalog(), transaction.commits(), entry).isEmpty()) {
          continue; // its collection was dropped
        }
        if (entry.kind() == LogEntry.Kind.COLLECTION) {
          branchable.add(collection(transaction, entry).collectionId());
          seqs.add(last);
        } else if (entry.kind() == LogEntry.Kind.DOCUMENT && docId != null) {
          EarlierDocument document =
              documents.containsKey(docId) ? null : read(transaction, entry, docId);
          if (document != null) {
            documents.put(docId, document);
            seqs.addAll(document.seqs());
            bytes += document.bytes();
          }
          seqs.add(last);
        }
      }
    }
    replace(documents.values(), seqs);
    return last;
  }

  /** Returns {@code null} if the document is erased, or was already taken back. */
  private @Nullable EarlierDocument read(Transaction transaction, LogEntry entry, DocId docId) {
    CollectionVersion collection = collection(transaction, entry);
    CommitReader.Tip tip = transaction.commits().tip(collection, docId).orElse(null);
    if (tip == null || tip.seq() > end) {
      return null;
    }
    if (transaction.commits().isCut(docId)) {
      throw unreachable("retention has cut the history of the changed document " + docId.text());
    }
    return new EarlierDocument(transaction, collection, docId, tip.heads(), point);
  }

  private static CollectionVersion collection(Transaction transaction, LogEntry entry) {
    return EntryCollections.of(transaction.catalog(), transaction.commits(), entry)
        .flatMap(transaction.catalog()::activeById)
        .orElseThrow(() -> unreachable("a changed collection has no active version"));
  }

  private void replace(Collection<EarlierDocument> documents, TreeSet<Long> seqs) {
    database.remove(removal -> {
      documents.forEach(document -> document.discard(removal));
      return true;
    });
    while (!seqs.isEmpty()) {
      long last =
          database.remove(removal -> {
            long removed = 0;
            for (Iterator<Long> next = seqs.iterator();
                next.hasNext() && !removal.log().isFull(); ) {
              removed = next.next();
              removal.log().remove(removed);
            }
            return removed;
          });
      seqs.headSet(last, true).clear();
    }
    try (Transaction transaction = database.begin(false)) {
      documents.forEach(document -> document.rebuild(transaction));
      transaction.commit();
    }
  }

  /** Derives the heads of the collections' own commits from the remaining entries. */
  private void resetCollectionHeads() {
    Map<String, HeadSet> heads = new HashMap<>();
    branchable.forEach(id -> heads.put(id, HeadSet.EMPTY));
    try (Transaction transaction = database.begin(true);
        LogReader.Entries entries = transaction.log().after(0)) {
      for (LogEntry next = entries.next(); next != null; next = entries.next()) {
        LogEntry entry = next;
        if (entry.kind() == LogEntry.Kind.COLLECTION) {
          Cid cid = Objects.requireNonNull(entry.cid());
          EntryCollections.of(transaction.catalog(), transaction.commits(), entry)
              .ifPresent(id ->
                  heads.computeIfPresent(
                      id, (same, set) -> set.advance(cid, entry.height(), entry.heads())));
        }
      }
    }
    database.remove(removal -> {
      heads.forEach(removal::resetHeads);
      return true;
    });
  }
}
