package io.defradb.replication.gate.problem;

import io.defradb.cache.LruMap;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState.Space;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.replication.Warning;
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
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps one {@link Warning} for each cause and collection, for the node's status. They are stored
 * shortly after they change, so that a stream of conflicts costs few writes. Thread-safe.
 */
public final class Warnings {
  /** Beyond this number, further collections share one warning for each cause. */
  private static final int COLLECTIONS_MAX = 64;

  private static final int RECENT_MAX = 4_096;
  private static final Duration SAVE_DELAY = Duration.ofSeconds(1);
  private static final Duration PASSING_LIFETIME = Duration.ofDays(1);
  private static final byte[] KEY = {'N'};

  private final Database database;
  private final InstantSource clock;
  private final Task saves;
  private final Object saving = new Object();
  private final Map<Key, Kept> kept = new LinkedHashMap<>();

  /** The warning that has counted each recent document, so that a retry does not count again. */
  private final Map<List<Object>, Instant> counted = new LruMap<>(RECENT_MAX);

  /** How long a warning is shown. */
  public enum Lifetime {
    /** It ends a day after its last document, because nothing has to be done. */
    PASSING,
    /** It stays until an operator acknowledges it. */
    LASTING
  }

  private record Key(String cause, String collection) {}

  private record Kept(Warning warning, Lifetime lifetime, Instant last) {}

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
    database
        .read(transaction -> Optional.ofNullable(transaction.local().get(Space.ACCOUNT, KEY)))
        .ifPresent(stored -> new ByteSource(stored).list(Warnings::read).forEach(this::put));
  }

  /**
   * Adds a document, unless it was counted recently. {@code docId} may be empty. Does not block.
   */
  public synchronized void add(
      String cause, String collection, String docId, String detail, Lifetime lifetime) {
    Key key = key(cause, collection);
    Kept known = kept.get(key);
    if (known == null || !known.warning.since().equals(counted.get(List.of(key, docId)))) {
      add(key, 1, docId.isEmpty() ? List.of() : List.of(docId), detail, lifetime);
      counted.put(List.of(key, docId), Objects.requireNonNull(kept.get(key)).warning.since());
    } else {
      put(new Kept(known.warning, lifetime, clock.instant()));
    }
  }

  /** Adds documents whose collections and DocIDs are not known. Does not block. */
  public synchronized void add(String cause, long count, String detail, Lifetime lifetime) {
    add(key(cause, ""), count, List.of(), detail, lifetime);
  }

  private Key key(String cause, String collection) {
    removeExpired();
    var key = new Key(cause, collection);
    return kept.containsKey(key) || kept.size() < COLLECTIONS_MAX ? key : new Key(cause, "");
  }

  private void add(Key key, long count, List<String> docIds, String detail, Lifetime lifetime) {
    Instant now = clock.instant();
    Warning last =
        Optional.ofNullable(kept.get(key))
            .map(Kept::warning)
            .orElse(new Warning(key.cause, key.collection, 0, List.of(), detail, now));
    List<String> samples =
        Stream.concat(last.samples().stream(), docIds.stream()).distinct().toList();
    var next =
        new Warning(key.cause, key.collection, last.count() + count, samples, detail, last.since());
    put(new Kept(next, lifetime, now));
    saves.request(SAVE_DELAY);
  }

  private void put(Kept entry) {
    kept.put(new Key(entry.warning.cause(), entry.warning.collection()), entry);
  }

  private void removeExpired() {
    Instant limit = clock.instant().minus(PASSING_LIFETIME);
    kept.values().removeIf(it -> it.lifetime == Lifetime.PASSING && it.last.isBefore(limit));
  }

  /** Returns the warnings, with those that need an operator first. Does not block. */
  public synchronized List<Warning> list() {
    removeExpired();
    return kept.values().stream()
        .sorted(Comparator.comparing(Kept::lifetime).reversed())
        .map(Kept::warning)
        .toList();
  }

  /** Removes the warnings that still have one of some IDs, and returns them. Writes the store. */
  public List<Warning> acknowledge(Set<String> ids) {
    List<Warning> removed;
    synchronized (this) {
      removed = list().stream().filter(warning -> ids.contains(warning.id())).toList();
      kept.values().removeIf(entry -> removed.contains(entry.warning));
    }
    if (!removed.isEmpty()) {
      save();
    }
    return removed;
  }

  private void save() {
    synchronized (saving) {
      byte[] encoded = encode();
      ConflictRetry.OWN.commit(
          database, transaction -> transaction.local().put(Space.ACCOUNT, KEY, encoded));
    }
  }

  private synchronized byte[] encode() {
    var out = new ByteSink().varint(kept.size());
    for (Kept entry : kept.values()) {
      Warning warning = entry.warning;
      out.text(warning.cause()).text(warning.collection()).varint(warning.count());
      out.varint(warning.samples().size());
      warning.samples().forEach(out::text);
      out.text(warning.detail()).varint(warning.since().getEpochSecond());
      out.bool(entry.lifetime == Lifetime.LASTING).varint(entry.last.getEpochSecond());
    }
    return out.toBytes();
  }

  private static Kept read(ByteSource in) {
    return new Kept(
        new Warning(
            in.text(),
            in.text(),
            in.varint(),
            in.list(ByteSource::text),
            in.text(),
            Instant.ofEpochSecond(in.varint())),
        in.bool() ? Lifetime.LASTING : Lifetime.PASSING,
        Instant.ofEpochSecond(in.varint()));
  }
}
