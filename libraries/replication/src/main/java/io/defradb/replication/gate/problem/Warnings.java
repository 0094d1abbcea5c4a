package io.defradb.replication.gate.problem;

import io.defradb.cache.LruMap;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.account.NewNote;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.account.StoredNotice;
import io.defradb.db.local.RecordKind;
import io.defradb.db.migrate.StrayLens;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.logging.Loggers;
import io.defradb.replication.Warning;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Passes notes to the {@link NoticeStore} without blocking, and ends those that are cured or have
 * expired. A note that needs an operator is stored at once. The others wait for a second, so that a
 * stream of conflicts costs few transactions. Thread-safe.
 */
public final class Warnings {
  private static final Logger LOG = Loggers.get("net");
  private static final int RECENT_MAX = 4_096;
  private static final int WAITING_MAX = 100_000;
  private static final Duration SAVE_DELAY = Duration.ofSeconds(1);
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(10);
  private static final Duration PASSING_LIFETIME = Duration.ofDays(1);

  private final Database database;
  private final InstantSource clock;
  private final Task saves;
  private final Task reviews;
  private final Object saving = new Object();

  /** The changes that are not stored yet. Guarded by this. */
  private final List<Consumer<NoticeStore>> waiting = new ArrayList<>();

  /** The recent documents, so that a retry does not count again. Guarded by this. */
  private final Map<List<Object>, Boolean> recent = new LruMap<>(RECENT_MAX);

  /** The stray lenses that the store had at the start and still has. They are not stored. */
  private final Map<StrayLens, Warning> strayLenses = new ConcurrentHashMap<>();

  public Warnings(Database database, Scheduler scheduler, InstantSource clock) {
    this.database = database;
    this.clock = clock;
    this.saves = scheduler.task("Storing warnings", Backoff.LOCAL, () -> save().now());
    this.reviews = scheduler.task("Ending warnings", Backoff.LOCAL, () -> review().now());
    for (StrayLens stray : database.read(StrayLens::find)) {
      strayLenses.put(
          stray,
          new Warning(
              Notice.STRAY_LENS.label(),
              stray.collection(),
              1,
              List.of(),
              stray.detail(),
              clock.instant()));
    }
    if (database.read(it -> RecordKind.WARNINGS.exists(it.local()))) {
      enqueue(NoticeStore::adoptFormerWarnings, Duration.ZERO);
    }
    reviews.request(REVIEW_INTERVAL);
  }

  /** Adds a document with the remedy of the catalog. Does not block. */
  public void add(Notice cause, String collection, String docId, Cure cure) {
    add(cause, collection, docId, cause.detail(), cure);
  }

  /**
   * Adds a document, unless it is named or was counted recently. {@code docId} may be empty. Does
   * not block.
   */
  public synchronized void add(
      Notice cause, String collection, String docId, String detail, Cure cure) {
    var note = new NewNote(cause, collection, docId, 1, detail, cure, clock.instant());
    add(note, recent.put(List.of(cause, collection, docId), true) != null);
  }

  /** Adds documents whose collections and DocIDs are not known. Does not block. */
  public void add(Notice cause, long count) {
    add(new NewNote(cause, "", "", count, cause.detail(), Cure.NONE, clock.instant()), false);
  }

  private void add(NewNote note, boolean isRepeated) {
    enqueue(
        store -> store.note(note, isRepeated),
        note.cause().end() == Notice.End.DAY ? SAVE_DELAY : Duration.ZERO);
    if (!note.cure().equals(Cure.NONE)) {
      reviews.request(REVIEW_INTERVAL);
    }
  }

  /** Removes a named document from its note, which ends with the last. Does not block. */
  public void remove(Notice cause, String collection, DocId docId) {
    enqueue(store -> store.resolve(cause, collection, List.of(docId)), SAVE_DELAY);
  }

  /** The queue fills only while the store fails, which the status then reports. */
  private synchronized void enqueue(Consumer<NoticeStore> change, Duration delay) {
    if (waiting.size() < WAITING_MAX) {
      waiting.add(change);
    }
    saves.request(delay);
  }

  private Outcome save() {
    synchronized (saving) {
      List<Consumer<NoticeStore>> changes;
      synchronized (this) {
        changes = List.copyOf(waiting);
      }
      if (!changes.isEmpty()) {
        change(store -> {
          store
              .notes()
              .forEach((key, note) -> {
                if (hasExpired(note)) {
                  store.endNote(key, null);
                }
              });
          changes.forEach(it -> it.accept(store));
        });
        synchronized (this) {
          waiting.subList(0, changes.size()).clear();
        }
      }
    }
    return Outcome.DONE;
  }

  /** Stores the waiting changes. The task repeats a failed attempt. */
  public void flush() {
    try {
      save();
    } catch (DefraException failure) {
      LOG.atDebug().addKeyValue("Error", failure.getMessage()).log("Storing warnings failed");
    }
  }

  /** Removes the cured documents. Only those are read in a transaction that writes. */
  private Outcome review() {
    save();
    boolean hasCurable = false;
    for (var entry : notes().entrySet()) {
      String collection = entry.getKey().getValue();
      Map<DocId, Cure> named = entry.getValue().named();
      hasCurable |= named.values().stream().anyMatch(cure -> !cure.equals(Cure.NONE));
      BiFunction<Transaction, Collection<DocId>, List<DocId>> cured =
          (transaction, docIds) ->
              docIds.stream()
                  .filter(docId ->
                      CureCheck.of(named.getOrDefault(docId, Cure.NONE))
                          .hasHappened(transaction, collection, docId))
                  .toList();
      List<DocId> found = database.read(it -> cured.apply(it, named.keySet()));
      if (!found.isEmpty()) {
        ConflictRetry.OWN.commit(
            database, it -> new NoticeStore(it).endNote(entry.getKey(), cured.apply(it, found)));
      }
    }
    return hasCurable ? new Outcome.Repeat(REVIEW_INTERVAL) : Outcome.DONE;
  }

  /** Returns the warnings, with those that need an operator first. Uses the store. */
  public List<Warning> list() {
    flush();
    if (!strayLenses.isEmpty()) {
      List<String> remaining =
          database.read(StrayLens::find).stream().map(StrayLens::versionId).toList();
      strayLenses.keySet().removeIf(stray -> !remaining.contains(stray.versionId()));
    }
    Stream<Warning> ofDocuments =
        notes().entrySet().stream()
            .sorted(Comparator.comparing(it -> !details(it.getValue()).isLasting()))
            .map(it -> warning(it.getKey(), it.getValue()));
    return Stream.concat(
            strayLenses.values().stream().sorted(Comparator.comparing(Warning::text)), ofDocuments)
        .toList();
  }

  /** Removes the warnings that still have one of some IDs, and returns them. Writes the store. */
  public List<Warning> acknowledge(Set<String> ids) {
    List<Warning> removed = list().stream().filter(warning -> ids.contains(warning.id())).toList();
    strayLenses.values().removeAll(removed);
    if (!removed.isEmpty()) {
      change(store ->
          store
              .notes()
              .forEach((key, note) -> {
                if (removed.contains(warning(key, note))) {
                  store.endNote(key, null);
                }
              }));
    }
    return removed;
  }

  private Map<Map.Entry<String, String>, StoredNotice> notes() {
    var notes = database.read(it -> new NoticeStore(it).notes());
    notes.values().removeIf(this::hasExpired);
    return notes;
  }

  private boolean hasExpired(StoredNotice note) {
    return !details(note).isLasting()
        && details(note).last().plus(PASSING_LIFETIME).isBefore(clock.instant());
  }

  private static Warning warning(Map.Entry<String, String> key, StoredNotice note) {
    List<String> docIds = note.docIds().stream().map(DocId::text).toList();
    StoredNotice.Note details = details(note);
    return new Warning(
        details.label(), key.getValue(), note.count(), docIds, details.detail(), details.since());
  }

  private static StoredNotice.Note details(StoredNotice note) {
    return Objects.requireNonNull(note.note());
  }

  private void change(Consumer<NoticeStore> change) {
    ConflictRetry.OWN.commit(database, it -> change.accept(new NoticeStore(it)));
  }
}
