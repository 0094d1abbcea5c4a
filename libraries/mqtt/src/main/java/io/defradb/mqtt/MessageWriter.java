package io.defradb.mqtt;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.EvictedWrites;
import io.defradb.db.ingest.IngestTransaction;
import io.defradb.db.log.ByteSink;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.mapping.MessageMapper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/** Stores messages in few transactions. Thread-safe; one transaction runs at a time. */
final class MessageWriter {
  /** The source that the change feed shows. */
  private static final String SOURCE = "mqtt";

  private static final int KEPT_AT_ONCE = 50;

  final UnseenPaths paths = new UnseenPaths();
  final RecentReleases releases = new RecentReleases();

  private final Database database;
  private final Principal owner;
  private final ReentrantLock lock = new ReentrantLock(true);

  MessageWriter(Database database, Principal owner) {
    this.database = database;
    this.owner = owner;
  }

  /** Throws INVALID_CONFIG if the rules do not fit the types. */
  void check(MqttSource source) {
    database.read(transaction -> new MessageMapper(source, transaction.catalog(), owner));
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
      Map<Write, String> misfits = new IdentityHashMap<>();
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
  private List<Count> attempt(MqttSource source, List<Write> writes, Map<Write, String> misfits) {
    List<Count> results = new ArrayList<>();
    int done = 0;
    try (var ingest = new IngestTransaction(database, SOURCE, owner)) {
      var attempt =
          new WriteAttempt(
              ingest,
              new MessageMapper(source, ingest.transaction().catalog(), owner),
              paths,
              releases);
      for (String misfit = null; done < writes.size() && misfit == null; done++) {
        misfit = misfits.get(writes.get(done));
        Optional.ofNullable(attempt.apply(writes.get(done), misfit)).ifPresent(results::add);
      }
      ingest.transaction().commit();
    } catch (WriteAttempt.MisfitException unfit) {
      if (unfit.code() != ErrorCode.DOCUMENT_EVICTED
          || !database.evictedWrites().bringBack(unfit, EvictedWrites.WAIT_MAX)) {
        misfits.put(writes.get(done), unfit.getMessage());
      }
      return List.of();
    }
    writes.subList(0, done).clear();
    return results;
  }

  /** See {@link MqttIntake#retry}. */
  MqttIntake.Retry retry(MqttSource source) {
    List<Count> results = new ArrayList<>();
    forEachPage(
        Long.MAX_VALUE,
        page -> {
          List<Write> writes = new ArrayList<>();
          for (Rejection kept : page) {
            writes.add(
                new Write.Retried(
                    kept, new Message(kept.topic(), kept.payload(), kept.time(), idOf(kept))));
          }
          write(source, writes, results::add);
        });
    int rejected = Collections.frequency(results, Count.REJECTED);
    return new MqttIntake.Retry(results.size() - rejected, rejected);
  }

  /** A restored node that retries a message again must create the same document. */
  private static UUID idOf(Rejection kept) {
    var name = new ByteSink().text(kept.time().toString()).text(kept.topic());
    return UUID.nameUUIDFromBytes(name.prefixed(kept.payload()).toBytes());
  }

  /** See {@link MqttIntake#discard}. */
  long discard(long upTo) {
    return forEachPage(
        upTo,
        page ->
            ConflictRetry.OWN.commit(
                database,
                transaction -> {
                  var rejected = new RejectedMessages(transaction);
                  page.forEach(kept -> rejected.remove(kept.number()));
                }));
  }

  /** Visits the messages that are kept now, and returns their number. New messages do not wait. */
  private long forEachPage(long upTo, Consumer<List<Rejection>> visitor) {
    long end = Math.min(upTo, database.read(it -> new RejectedMessages(it).newest()));
    long count = 0;
    for (long after = 0; after < end; ) {
      lock.lock();
      try {
        List<Rejection> page =
            rejections(after, KEPT_AT_ONCE).stream().filter(it -> it.number() <= end).toList();
        visitor.accept(page);
        count += page.size();
        after = page.isEmpty() ? end : page.get(page.size() - 1).number();
      } finally {
        lock.unlock();
      }
    }
    return count;
  }

  List<Rejection> rejections(long after, int max) {
    return database.read(transaction -> new RejectedMessages(transaction).list(after, max));
  }
}
