package io.defradb.mqtt;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.EvictedWrites;
import io.defradb.db.ingest.IngestTransaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.logging.Loggers;
import io.defradb.mqtt.mapping.MessageMapper;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Stores messages in few transactions. Thread-safe; one transaction runs at a time. */
final class MessageWriter {
  /** The source that the change feed shows. */
  private static final String SOURCE = "mqtt";

  private static final Logger LOG = Loggers.get("mqtt");
  private static final int KEPT_AT_ONCE = 50;

  private static final int SAMPLES_MAX = 5;
  private static final int SAMPLE_BYTES_MAX = 400;

  final RuleWatch watch = new RuleWatch();
  final RecentReleases releases = new RecentReleases();
  private final Database database;
  private final Principal owner;
  private final ReentrantLock lock = new ReentrantLock(true);
  private volatile @Nullable Rules rules;
  private volatile @Nullable MessageMapper retried;

  /** The rules of a source, as they fit one generation of the catalog. */
  private record Rules(MqttSource source, long generation, MessageMapper mapper) {}

  MessageWriter(Database database, Principal owner) {
    this.database = database;
    this.owner = owner;
  }

  /** Returns the rules as they fit the types now. It is the same object until either changes. */
  MessageMapper mapper(MqttSource source) {
    return database.read(transaction -> mapper(source, transaction.catalog()));
  }

  private MessageMapper mapper(MqttSource source, Catalog catalog) {
    Rules known = rules;
    if (known == null || known.generation != catalog.generation() || !known.source.equals(source)) {
      known =
          new Rules(
              source,
              catalog.generation(),
              new MessageMapper(source, catalog::activeByName, owner));
      rules = known;
    }
    return known.mapper;
  }

  /**
   * Applies writes in their order, and syncs the disk. Each committed write leaves the list, so a
   * call can be repeated after a failure.
   *
   * @param results receives the result of each committed message
   */
  void write(MqttSource source, List<Write> writes, Consumer<Count> results) {
    lock.lock();
    try {
      Map<Write, Map<Integer, String>> misfits = new IdentityHashMap<>();
      while (!writes.isEmpty()) {
        ConflictRetry.OWN.run(() -> attempt(source, writes, misfits)).forEach(results);
      }
    } finally {
      lock.unlock();
    }
    database.sync();
  }

  /**
   * Commits the writes up to the first that is known not to fit, so that each write is attempted
   * about twice at most. If it finds such a write, it only adds that write to {@code misfits}.
   */
  private List<Count> attempt(
      MqttSource source, List<Write> writes, Map<Write, Map<Integer, String>> misfits) {
    List<Count> results = new ArrayList<>();
    int done = 0;
    try (var ingest = new IngestTransaction(database, SOURCE, owner)) {
      MessageMapper mapper = mapper(source, ingest.transaction().catalog());
      mapper.requireAnyFit();
      var attempt = new WriteAttempt(ingest, mapper, watch, releases);
      for (Map<Integer, String> known = Map.of();
          done < writes.size() && known.isEmpty() && attempt.hasRoom();
          done++) {
        known = misfits.getOrDefault(writes.get(done), Map.of());
        Optional.ofNullable(attempt.apply(writes.get(done), known)).ifPresent(results::add);
      }
      ingest.transaction().commit();
    } catch (WriteAttempt.MisfitException unfit) {
      if (unfit.code() != ErrorCode.DOCUMENT_EVICTED
          || !database.evictedWrites().bringBack(unfit, EvictedWrites.WAIT_MAX)) {
        misfits
            .computeIfAbsent(writes.get(done), _ -> new LinkedHashMap<>())
            .put(unfit.reading, unfit.getMessage());
      }
      return List.of();
    }
    writes.subList(0, done).clear();
    return results;
  }

  /**
   * See {@link MqttIntake#retry}.
   *
   * @param isRequested false leaves out the messages that may be repetitions
   * @param keepAlive runs between two transactions
   */
  MqttIntake.Retry retry(MqttSource source, boolean isRequested, Runnable keepAlive) {
    List<Count> results = new ArrayList<>();
    for (KeptMessages.Kind kind : KeptMessages.Kind.values()) {
      forEachPage(
          kind,
          Long.MAX_VALUE,
          page -> {
            write(
                source,
                new ArrayList<>(
                    page.stream().map(it -> new Write.Retried(kind, it, isRequested)).toList()),
                results::add);
            keepAlive.run();
          });
    }
    int rejected = Collections.frequency(results, Count.REJECTED);
    return new MqttIntake.Retry(results.size() - rejected, rejected);
  }

  /**
   * Retries the kept messages after the rules or the types have changed, and after the node's
   * start.
   */
  void retryIfChanged(MqttSource source, Runnable keepAlive) {
    MessageMapper current = mapper(source);
    try {
      if (!current.equals(retried)) {
        retry(source, false, keepAlive);
        retried = current;
      }
    } catch (
        DefraException
            failure) { // such as a full store, which new messages report; the next call repeats it
      LOG.debug("Retrying the kept MQTT messages failed", failure);
    }
  }

  /** See {@link MqttIntake#discard}. */
  long discard(long upTo) {
    if (upTo == Long.MAX_VALUE) {
      discard(KeptMessages.Kind.INCOMPLETE, upTo);
    }
    long count = discard(KeptMessages.Kind.REJECTED, upTo);
    tidy(Instant.MIN);
    return count;
  }

  private long discard(KeptMessages.Kind kind, long upTo) {
    return forEachPage(
        kind,
        upTo,
        page ->
            ConflictRetry.OWN.commit(
                database,
                transaction -> {
                  var kept = new KeptMessages(transaction, kind);
                  page.forEach(it -> kept.remove(it.number()));
                }));
  }

  /** Deletes some expired messages, and the times of fields once no message is kept. */
  void tidy(Instant now) {
    lock.lock();
    try {
      ConflictRetry.OWN.commit(
          database,
          transaction -> {
            var incomplete = new KeptMessages(transaction, KeptMessages.Kind.INCOMPLETE);
            incomplete.expire(now);
            if (incomplete.count()
                    + new KeptMessages(transaction, KeptMessages.Kind.REJECTED).count()
                == 0) {
              new FieldTimes(transaction.local()).clear();
            }
          });
    } finally {
      lock.unlock();
    }
  }

  /** Visits the messages that are kept now, and returns their number. New messages do not wait. */
  private long forEachPage(KeptMessages.Kind kind, long upTo, Consumer<List<Rejection>> visitor) {
    long end = Math.min(upTo, database.read(it -> new KeptMessages(it, kind).newest()));
    long count = 0;
    for (long after = 0; after < end; ) {
      lock.lock();
      try {
        List<Rejection> page =
            list(kind, after, KEPT_AT_ONCE).stream().filter(it -> it.number() <= end).toList();
        visitor.accept(page);
        count += page.size();
        after = page.isEmpty() ? end : page.getLast().number();
      } finally {
        lock.unlock();
      }
    }
    return count;
  }

  List<Rejection> rejections(long after, int max) {
    return list(KeptMessages.Kind.REJECTED, after, max);
  }

  /** See {@link MqttIntake#samples}. */
  List<Rejection> samples() {
    long newest = database.read(it -> new KeptMessages(it, KeptMessages.Kind.REJECTED).newest());
    List<Rejection> recent = rejections(Math.max(0, newest - KEPT_AT_ONCE), KEPT_AT_ONCE);
    Map<List<String>, Rejection> byTopic = new LinkedHashMap<>();
    (recent.isEmpty() ? rejections(0, KEPT_AT_ONCE) : recent)
        .forEach(it -> byTopic.put(List.of(it.topic(), it.collection()), it));
    return byTopic.values().stream()
        .limit(SAMPLES_MAX)
        .map(it ->
            new Rejection(
                it.number(),
                it.time(),
                it.topic(),
                it.collection(),
                it.reason(),
                it.payload().slice(0, Math.min(it.payload().length(), SAMPLE_BYTES_MAX)),
                it.size()))
        .toList();
  }

  private List<Rejection> list(KeptMessages.Kind kind, long after, int max) {
    return database.read(transaction -> new KeptMessages(transaction, kind).list(after, max));
  }
}
