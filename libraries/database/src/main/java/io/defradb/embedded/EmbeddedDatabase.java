package io.defradb.embedded;

import io.defradb.api.PublicApi;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.db.backup.UnfinishedExports;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedReader;
import io.defradb.embedded.sync.SyncBuilder;
import io.defradb.engine.DatabaseEngine;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.objects.spi.ThreadTransaction;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A DefraDB document database that runs inside a Java program, without a server, and stores its
 * data in a folder or in memory. Only one process can open it at a time. It is compatible with the
 * store of a DefraDB node: the folder {@code data} of a stopped node can be opened here, and the
 * other way round.
 *
 * <p>Every request runs in a transaction of its own, which is stored when the method returns. Use
 * {@link #inTransaction}, {@link #begin} or {@link #transact} to run several requests together. An
 * acknowledged change survives the end of the process, however it ends. Safe for use by many
 * threads.
 *
 * <pre>{@code
 * try (EmbeddedDatabase database = EmbeddedDatabase.open(Path.of("people"))) {
 *   database.addSchema("type Person { name: String }");
 *   String id = database.collection("Person").create(Map.of("name", "Ada"));
 * }
 * }</pre>
 */
@PublicApi
public final class EmbeddedDatabase extends DatabaseSession implements AutoCloseable {
  /**
   * Maximum number of repetitions of a request if others change the same documents at the same
   * time.
   */
  private static final int RETRIES_MAX = 10;

  private final DatabaseEngine engine;
  private final RetryingTransactions transactions;
  private final Feed feed;
  private final SyncStarter syncStarter;
  private final UnfinishedExports exports;
  private final OpenResources open = new OpenResources();

  /** The transactions of {@link #inTransaction}, which the requests of their threads join. */
  private final ThreadTransaction<EmbeddedTransaction> joined = new ThreadTransaction<>();

  /** The transactions of {@link #transact}, which only their own requests use. */
  private final ThreadTransaction<EmbeddedTransaction> explicit = new ThreadTransaction<>();

  private final AtomicBoolean hasWarnedOfSeparateWrite = new AtomicBoolean();

  EmbeddedDatabase(
      DatabaseEngine engine,
      Feed feed,
      UnfinishedExports exports,
      RequestServices services,
      SyncStarter syncStarter) {
    super(services);
    this.syncStarter = syncStarter;
    open.add(syncStarter);
    this.exports = exports;
    this.engine = engine;
    this.feed = feed;
    this.transactions = new RetryingTransactions(engine.database(), RETRIES_MAX);
  }

  /**
   * Opens the database in a folder, which is created if it is missing.
   *
   * @throws DefraException if another process uses the folder, or if it is encrypted or contains
   *     something else
   */
  public static EmbeddedDatabase open(Path directory) {
    return builder().directory(directory).open();
  }

  /** Returns a builder, which opens a database in memory unless a folder is given. */
  public static EmbeddedDatabaseBuilder builder() {
    return new EmbeddedDatabaseBuilder();
  }

  /**
   * Begins a transaction. Close it in any case; that discards it unless it was committed. It is
   * independent of all other transactions, also inside {@link #inTransaction}.
   *
   * @throws DefraException if thousands are open
   */
  public EmbeddedTransaction begin() {
    return open.use(() -> {
      var transaction =
          new EmbeddedTransaction(services(), engine.database().begin(false), open, joined);
      open.add(transaction);
      return transaction;
    });
  }

  /**
   * Runs work in a transaction and commits it. If others have changed the same documents meanwhile,
   * the work is discarded and repeated, so it should have no other effects. An exception from the
   * work discards the transaction. Every request that fails throws one, {@code execute} too.
   *
   * <p>Only requests through the work's argument take part. Inside {@link #inTransaction}, the work
   * joins that transaction.
   *
   * @return the result of the work
   * @throws TransactionConflictException if the last of several attempts conflicted, too
   */
  public <T extends @Nullable Object> T transact(Function<EmbeddedTransaction, T> work) {
    EmbeddedTransaction outer = joined.current();
    if (outer != null) {
      return outer.nest(work);
    }
    return transactions
        .database()
        .retrying(
            RETRIES_MAX,
            () -> {
              try (EmbeddedTransaction transaction = begin()) {
                T result = explicit.run(transaction, () -> transaction.throwingErrors(work));
                transaction.commit();
                return result;
              }
            });
  }

  /**
   * Subscribes to the changes of documents, in the order of their commits. Unread changes stay on
   * disk, so that a slow reader misses nothing and needs no memory.
   *
   * @param from where to begin: {@link ChangePosition#OLDEST}, {@link ChangePosition#NEWEST}, or
   *     the position of the last change that was processed
   * @param collections names of collections; none = all
   * @throws DefraException with code {@code FEED_GONE} if the changes after {@code from} have
   *     expired, or if it belongs to another database; with code {@code COLLECTION_NOT_FOUND} for
   *     an unknown name
   */
  public ChangeSubscription subscribe(ChangePosition from, String... collections) {
    run(
        true,
        transaction -> Stream.of(collections).map(transaction.catalog()::requireByName).toList());
    return open.use(() -> {
      FeedReader reader = Positions.open(feed, from, Set.of(collections), services().principal());
      var subscription = new ChangeSubscription(this, feed, reader, open);
      open.add(subscription);
      return subscription;
    });
  }

  /** Opens the feed for a listener of a typed collection. */
  EmbeddedChanges changes(String collection, boolean isOfConflicts) {
    return open.use(() -> {
      var reader =
          new EmbeddedChanges(feed, open, collection, isOfConflicts, services().identity());
      open.add(reader);
      return reader;
    });
  }

  /**
   * Returns a builder that starts to sync collections with nodes and other embedded databases. It
   * needs the library {@code defradb-replication}, or {@code defradb-fleet} for a member of a
   * fleet.
   */
  public SyncBuilder sync() {
    return new SyncBuilder(settings ->
        new ResolvingSync(open.use(() -> syncStarter.start(settings)), services().resolvers()));
  }

  /** Returns the operations that bound and report the disk space of this database. */
  public DatabaseRetention retention() {
    return new DatabaseRetention(
        engine.retention(), open, () -> services().principal(), this::requireNoTransaction);
  }

  /**
   * Writes all documents to a JSON file, as of one moment, with their values and their commits.
   * Peers recognize the imported commits, so no document or increment counts twice. The file has
   * deleted documents and the keys of encrypted ones. An existing file is replaced when the new one
   * is complete.
   *
   * @throws DefraException if the file cannot be written, or would lack something
   */
  public void exportTo(Path file) {
    export(file, false);
  }

  /** Writes a JSON file like {@link #exportTo(Path)}, with options. */
  public void exportTo(Path file, BackupOption... options) {
    export(file, false, options);
  }

  /** Writes only the commits, as a CAR file, which is smaller than that of {@link #exportTo}. */
  public void exportHistoryTo(Path file) {
    export(file, true);
  }

  private void export(Path file, boolean isHistory, BackupOption... options) {
    open.use(() -> {
      DatabaseBackup.export(
          file, isHistory, List.of(options), exports, engine.database(), services().principal());
      return file;
    });
  }

  /**
   * Adds the documents of a file that {@link #exportTo}, {@link #exportHistoryTo} or a node has
   * written. Their collections must exist. Commits are merged with those of stored documents; from
   * a file without commits, stored documents are skipped. A failed import changes nothing, unless
   * its error says what is stored.
   *
   * @throws DefraException if the file is invalid or was edited, or if something would be left out
   * @throws IllegalStateException inside {@link #inTransaction}
   */
  public void importFrom(Path file) {
    importFrom(file, new BackupOption[0]);
  }

  /** Imports a file like {@link #importFrom(Path)}, with options. */
  public void importFrom(Path file, BackupOption... options) {
    requireNoTransaction();
    open.use(() -> {
      DatabaseBackup.restore(file, List.of(options), transactions, services().principal());
      return file;
    });
  }

  /**
   * Returns why the store does not work fully, or nothing if it does. With the code {@code
   * STORAGE_FULL} or {@code STORAGE_FAILED} it recovers by itself when the cause ends; {@code
   * CORRUPT} needs a backup.
   */
  public Optional<DefraException> storeFailure() {
    return open.use(() -> engine.store().failure());
  }

  /** Returns the transaction that the requests of this thread join; {@code null} = none. */
  @Nullable EmbeddedTransaction joined() {
    return joined.current();
  }

  /** Rejects an operation that a rollback could not undo. */
  private void requireNoTransaction() {
    if (joined.current() != null) {
      throw new IllegalStateException(
          "this operation cannot be part of a transaction; call it outside inTransaction");
    }
  }

  /** Logs once that a write inside {@link #transact} does not use its transaction. */
  void noteSeparateWrite() {
    if (explicit.current() != null && hasWarnedOfSeparateWrite.compareAndSet(false, true)) {
      // A static logger would fail before the builder has checked the module path.
      Loggers.get("db")
          .warn(
              "A write inside transact does not use its transaction, so a rollback keeps it and a retry"
                  + " repeats it. Write through the work's argument, or use inTransaction");
    }
  }

  @Override
  void onFailure(GraphqlResponse response, ErrorCode code) {
    EmbeddedTransaction transaction = joined.current();
    if (transaction != null) {
      transaction.onFailure(response, code);
    }
  }

  @Override
  <T> T run(boolean isReadOnly, Function<Transaction, T> work) {
    EmbeddedTransaction transaction = joined.current();
    return transaction == null ? runAlone(isReadOnly, work) : transaction.run(isReadOnly, work);
  }

  /** Runs one request in a transaction of its own. */
  <T> T runAlone(boolean isReadOnly, Function<Transaction, T> work) {
    if (!isReadOnly) {
      noteSeparateWrite();
    }
    try {
      return open.use(() -> transactions.transact(isReadOnly, work));
    } catch (DefraException failure) {
      throw TransactionConflictException.translate(failure);
    }
  }

  /**
   * Waits for running requests, discards open transactions, ends subscriptions and the sync, and
   * closes the files. It may be called repeatedly; any other method then throws an {@link
   * IllegalStateException}.
   */
  @Override
  public void close() {
    open.close();
    engine.close();
  }
}
