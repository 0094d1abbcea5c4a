package io.defradb.replication.gate.problem;

import io.defradb.cache.LruMap;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.account.AccountStore;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.db.migrate.StrayLens;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Warning;
import io.defradb.replication.WarningCause;
import io.defradb.schedule.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Keeps one {@link Warning} for each cause and collection, for the node's status. It remembers the
 * first documents of each, and removes those whose {@link Cure} has happened. Warnings are stored
 * shortly after they change, so that a stream of conflicts costs few writes. Thread-safe.
 */
public final class Warnings {
  private static final Logger LOG = Loggers.get("net");

  /** Beyond this number, further collections share one warning for each cause. */
  private static final int COLLECTIONS_MAX = 64;

  private static final int RECENT_MAX = 4_096;
  private static final Duration SAVE_DELAY = Duration.ofSeconds(1);
  private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(10);
  private static final Duration PASSING_LIFETIME = Duration.ofDays(1);
  private static final LocalValue<Bytes> STORED = LocalValue.of(RecordKind.WARNINGS, Codec.BYTES);

  private final Database database;
  private final InstantSource clock;
  private final Task saves;
  private final Task reviews;
  private final Object saving = new Object();
  private final Map<Key, Kept> kept = new LinkedHashMap<>();

  /** The warning that has counted each recent document, so that a retry does not count again. */
  private final Map<List<Object>, Instant> counted = new LruMap<>(RECENT_MAX);

  /** The stray lenses that the store had at the start and still has. They are not stored. */
  private final Map<StrayLens, Warning> strayLenses = new LinkedHashMap<>();

  private long additions;

  private record Key(String cause, String collection) {}

  /** A remembered document. {@code addition} differs each time that it is added. */
  private record Named(Key key, String docId, Cure cure, long addition) {}

  /** The state of one warning. Guarded by the warnings. */
  private static final class Kept {
    final Key key;
    final Instant since;
    final Map<String, Named> named = new LinkedHashMap<>();
    long unnamed;
    String detail = "";
    boolean isLasting;
    Instant last;

    Kept(Key key, Instant since) {
      this.key = key;
      this.since = since;
      this.last = since;
    }

    Warning warning() {
      List<String> docIds = List.copyOf(named.keySet());
      return new Warning(key.cause, key.collection, docIds.size() + unnamed, docIds, detail, since);
    }
  }

  /** Loads the stored warnings. */
  public Warnings(Database database, Scheduler scheduler, InstantSource clock) {
    this.database = database;
    this.clock = clock;
    this.saves =
        scheduler.task(
            "Storing warnings",
            Backoff.LOCAL,
            () -> {
              save();
              return Outcome.DONE.now();
            });
    this.reviews = scheduler.task("Ending warnings", Backoff.LOCAL, () -> review().now());
    database
        .read(transaction -> STORED.get(transaction.local()))
        .ifPresent(
            stored ->
                new ByteSource(stored.unsafeArray())
                    .list(Warnings::read)
                    .forEach(it -> kept.put(it.key, it)));
    for (StrayLens stray : database.read(StrayLens::find)) {
      strayLenses.put(
          stray,
          new Warning(
              StrayLens.CAUSE, stray.collection(), 1, List.of(), stray.detail(), clock.instant()));
    }
    if (!kept.isEmpty() || !strayLenses.isEmpty()) {
      reviews.request(REVIEW_INTERVAL);
    }
  }

  /**
   * Adds a document, unless it is remembered or was counted recently. {@code docId} may be empty.
   * Does not block.
   */
  public synchronized void add(
      WarningCause cause, String collection, String docId, String detail, Cure cure) {
    Kept entry = touch(cause, collection);
    Named known = entry.named.get(docId);
    boolean isNew =
        known == null
            && (entry.unnamed == 0 || !entry.since.equals(counted.get(List.of(entry.key, docId))));
    if (known != null
        || (isNew && !docId.isEmpty() && entry.named.size() < AccountStore.NAMED_MAX)) {
      entry.named.put(docId, new Named(entry.key, docId, cure, ++additions));
      if (!cure.equals(Cure.NONE)) {
        reviews.request(REVIEW_INTERVAL);
      }
    } else if (isNew) {
      entry.unnamed++;
      counted.put(List.of(entry.key, docId), entry.since);
    }
    if (isNew) {
      entry.detail = detail;
    }
    if (isNew || (known != null && !known.cure.equals(cure))) {
      saves.request(SAVE_DELAY);
    }
  }

  /** Adds documents whose collections and DocIDs are not known. Does not block. */
  public synchronized void add(WarningCause cause, long count, String detail) {
    Kept entry = touch(cause, "");
    entry.unnamed += count;
    entry.detail = detail;
    saves.request(SAVE_DELAY);
  }

  /** Returns the entry of a warning, which it creates or prolongs. */
  private Kept touch(WarningCause cause, String collection) {
    removeExpired();
    boolean fits =
        kept.containsKey(new Key(cause.label(), collection)) || kept.size() < COLLECTIONS_MAX;
    Instant now = clock.instant();
    Kept entry =
        kept.computeIfAbsent(
            new Key(cause.label(), fits ? collection : ""), it -> new Kept(it, now));
    entry.isLasting = cause.isLasting();
    entry.last = now;
    return entry;
  }

  /** Removes a remembered document from its warning, which ends with the last. Does not block. */
  public synchronized void remove(String cause, String collection, String docId) {
    Kept entry = kept.get(new Key(cause, collection));
    if (entry != null && entry.named.remove(docId) != null) {
      if (entry.named.isEmpty() && entry.unnamed == 0) {
        kept.remove(entry.key);
      }
      saves.request(SAVE_DELAY);
    }
  }

  /** Removes remedied lenses, and cured documents that were not added again in the meantime. */
  private Outcome review() {
    if (hasStrayLenses()) {
      List<StrayLens> remaining = database.read(StrayLens::find);
      synchronized (this) {
        strayLenses
            .keySet()
            .removeIf(
                stray ->
                    remaining.stream().noneMatch(it -> it.versionId().equals(stray.versionId())));
      }
    }
    List<Named> curable = curable();
    if (curable.isEmpty() && !hasStrayLenses()) {
      return Outcome.DONE;
    }
    Set<Named> cured =
        database.read(
            transaction ->
                curable.stream()
                    .filter(
                        it ->
                            it.cure.hasHappened(
                                transaction, it.key.collection, new DocId(it.docId)))
                    .collect(Collectors.toSet()));
    synchronized (this) {
      curable().stream()
          .filter(cured::contains)
          .forEach(it -> remove(it.key.cause, it.key.collection, it.docId));
    }
    return new Outcome.Repeat(REVIEW_INTERVAL);
  }

  private synchronized boolean hasStrayLenses() {
    return !strayLenses.isEmpty();
  }

  private synchronized List<Named> curable() {
    removeExpired();
    return kept.values().stream()
        .flatMap(entry -> entry.named.values().stream())
        .filter(it -> !it.cure.equals(Cure.NONE))
        .toList();
  }

  private void removeExpired() {
    Instant limit = clock.instant().minus(PASSING_LIFETIME);
    kept.values().removeIf(it -> !it.isLasting && it.last.isBefore(limit));
  }

  /** Returns the warnings, with those that need an operator first. Does not block. */
  public synchronized List<Warning> list() {
    removeExpired();
    Stream<Warning> ofDocuments =
        kept.values().stream().sorted(Comparator.comparing(it -> !it.isLasting)).map(Kept::warning);
    return Stream.concat(strayLenses.values().stream(), ofDocuments).toList();
  }

  /** Removes the warnings that still have one of some IDs, and returns them. Writes the store. */
  public List<Warning> acknowledge(Set<String> ids) {
    List<Warning> removed;
    synchronized (this) {
      removed = list().stream().filter(warning -> ids.contains(warning.id())).toList();
      kept.values().removeIf(entry -> removed.contains(entry.warning()));
      strayLenses.values().removeAll(removed);
    }
    if (!removed.isEmpty()) {
      save();
    }
    return removed;
  }

  /** Stores the changes that still wait for their save. Call it after the scheduler is closed. */
  public void close() {
    try {
      if (!saves.isIdle()) {
        save();
      }
    } catch (DefraException failure) {
      LOG.atWarn().addKeyValue("Error", failure.getMessage()).log("Storing warnings failed");
    }
  }

  private void save() {
    synchronized (saving) {
      byte[] encoded = encode();
      ConflictRetry.OWN.commit(
          database, transaction -> STORED.set(transaction.local(), Bytes.wrap(encoded)));
    }
  }

  private synchronized byte[] encode() {
    var out = new ByteSink().varint(kept.size());
    for (Kept entry : kept.values()) {
      out.text(entry.key.cause).text(entry.key.collection).varint(entry.since.getEpochSecond());
      out.varint(entry.named.size());
      for (Named named : entry.named.values()) {
        out.text(named.docId).varint(named.cure.kind().ordinal()).text(named.cure.subject());
      }
      out.varint(entry.unnamed).text(entry.detail);
      out.bool(entry.isLasting).varint(entry.last.getEpochSecond());
    }
    return out.toBytes();
  }

  private static Kept read(ByteSource in) {
    var entry = new Kept(new Key(in.text(), in.text()), Instant.ofEpochSecond(in.varint()));
    for (int i = in.count(); i > 0; i--) {
      String docId = in.text();
      var cure = new Cure(Cure.Kind.values()[in.small()], in.text());
      entry.named.put(docId, new Named(entry.key, docId, cure, 0));
    }
    entry.unnamed = in.varint();
    entry.detail = in.text();
    entry.isLasting = in.bool();
    entry.last = Instant.ofEpochSecond(in.varint());
    return entry;
  }
}
