package io.defradb.node;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.PublicDocuments;
import io.defradb.crypto.PrivateKey;
import io.defradb.db.Database;
import io.defradb.db.ExternalAccess;
import io.defradb.db.Transaction;
import io.defradb.db.backup.UnfinishedExports;
import io.defradb.db.erasure.Erasures;
import io.defradb.db.feed.FeedConsumer;
import io.defradb.db.retention.Retention;
import io.defradb.engine.DatabaseEngine;
import io.defradb.engine.EngineSettings;
import io.defradb.error.DefraException;
import io.defradb.event.EventBus;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.heap.HeapBudget;
import io.defradb.http.HttpApi;
import io.defradb.http.TransactionSessions;
import io.defradb.http.endpoint.backup.BackupPaths;
import io.defradb.http.endpoint.backup.Transfers;
import io.defradb.http.endpoint.backup.WrittenExports;
import io.defradb.http.endpoint.node.NodeControl;
import io.defradb.identity.Identity;
import io.defradb.replication.Replication;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.Snapshot;
import io.defradb.v019.policy.PolicyText;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens, owns and closes a node's database, its HTTP API and their threads, as one unit that is
 * recreated when the node's data are purged.
 */
final class DatabaseServices implements AutoCloseable {
  private static final Duration TRANSACTION_IDLE_MAX = Duration.ofMinutes(10);
  private static final Duration NATIVE_MEMORY = Duration.ofSeconds(30);

  private final DatabaseEngine engine;
  private final TransactionSessions sessions;
  private final Transfers transfers;
  private final HttpApiFactory httpApiFactory;

  private DatabaseServices(
      NodeConfig config,
      DatabaseEngine engine,
      EventBus events,
      HeapBudget memory,
      InstantSource clock,
      SecureRandom random) {
    this.engine = engine;
    var written = new WrittenExports(config.store().isInMemory() ? null : config.rootDirectory());
    if (!config.store().isInMemory()) {
      engine.erasures().processor().waitFor(new FolderCopies(config, written, engine.database()));
    }
    engine.database().signWholeCommits(config.keys().signsWholeCommits());
    NodeAccessSetup.run(engine.database(), config.acp());
    this.sessions =
        new TransactionSessions(
            engine.database(),
            TRANSACTION_IDLE_MAX,
            config.transactionRetriesMax(),
            System::nanoTime,
            random.nextInt(TransactionSessions.ID_MIN, 1_000_000_000));
    this.transfers = new Transfers(config.rootDirectory(), clock, random);
    engine.every("Deleting expired transfers", Duration.ofMinutes(1), transfers::expire);
    this.httpApiFactory =
        new HttpApiFactory(
            engine.database(),
            engine.feedState(),
            engine::retention,
            engine.erasures(),
            events,
            memory,
            sessions,
            engine.lenses(),
            config.acp().scope(),
            config.api().logins().isRequired(),
            backups(config, written, transfers),
            new NodeCheckpoints(config, engine, clock),
            clock);
    engine.refreshViewsWith(httpApiFactory::refreshViews);
    if (!NativeMemory.isTrimmedByJava()) {
      engine.every("Releasing native memory", NATIVE_MEMORY, new NativeMemory());
    }
  }

  /**
   * Opens the services on a store. The store is closed with them, and also if this fails.
   *
   * @throws DefraException ENCRYPTION_KEY_MISMATCH, STORAGE_FAILED, CORRUPT
   */
  static DatabaseServices open(
      NodeConfig config,
      NodeKeys keys,
      KeyValueStore files,
      EventBus events,
      HeapBudget memory,
      InstantSource clock,
      SecureRandom random) {
    DatabaseEngine engine =
        DatabaseEngine.open(
            files,
            settings(config, keys),
            events,
            clock,
            random,
            externalAccess(config, keys, files));
    try {
      return new DatabaseServices(config, engine, events, memory, clock, random);
    } catch (RuntimeException | Error failure) {
      engine.close();
      throw failure;
    }
  }

  private static @Nullable ExternalAccess externalAccess(
      NodeConfig config, NodeKeys keys, KeyValueStore files) {
    PrivateKey account = keys.account();
    try {
      return account == null
          ? null
          : SourceHubSetup.open(config.acp().sourceHub(), account, publicDocuments(config));
    } catch (RuntimeException failure) {
      files.close();
      throw failure;
    }
  }

  /**
   * Returns the settings of the database. After a load, a node returns heap memory to the system,
   * since edge machines run other programs, too.
   */
  private static EngineSettings settings(NodeConfig config, NodeKeys keys) {
    Identity identity = keys.identity();
    return new EngineSettings(
        StoreOpener.location(config),
        StoreOpener.durability(config),
        keys.encryption(),
        identity == null || !config.keys().isSigning() ? null : identity.privateKey(),
        config.acp().documentType().equals("local"),
        new PolicyText(),
        JsonFilters::parse,
        Runtime.getRuntime()::gc,
        publicDocuments(config));
  }

  private static PublicDocuments publicDocuments(NodeConfig config) {
    return PublicDocuments.allowedIf(config.acp().allowsPublicDocuments());
  }

  /** Returns the places for backups, after removing what killed exports have left there. */
  private static BackupPaths backups(
      NodeConfig config, WrittenExports written, Transfers transfers) {
    var own = new ArrayList<Path>();
    own.add(config.rootDirectory());
    own.add(config.store().directory());
    NodeConfig.KeyringFolder keyring = config.keys().keyring();
    if (keyring != null) {
      own.add(keyring.directory());
    }
    var unfinished = new UnfinishedExports(config.rootDirectory());
    unfinished.deleteAbandoned();
    return new BackupPaths(own, config.api().backupFolder(), unfinished, written, transfers);
  }

  KeyValueStore store() {
    return engine.store();
  }

  long lastSeq() {
    return engine.database().lastSeq();
  }

  String feedId() {
    return engine.feedState().feedId();
  }

  /** Returns the registered consumers of the change feed. */
  List<FeedConsumer> consumers() {
    return httpApiFactory.feed().consumers();
  }

  NodeAccess.Status nodeAccess() {
    try (Transaction transaction = engine.database().begin(true)) {
      return transaction.nodeAccess().status();
    }
  }

  /** Logs the number and size of the entries in each column family. */
  void dump() {
    try (Snapshot snapshot = engine.store().snapshot()) {
      new StoreDump(snapshot).logSizes();
    }
  }

  DatabaseEngine engine() {
    return engine;
  }

  Retention retention() {
    return engine.retention();
  }

  Erasures erasures() {
    return engine.erasures();
  }

  Database database() {
    return engine.database();
  }

  /** See {@link HttpApiFactory#open}. */
  HttpApi httpApi(
      NodeControl control,
      CallerChecks callers,
      @Nullable Replication replication,
      boolean hasConsole) {
    return httpApiFactory.open(control, callers, replication, hasConsole);
  }

  /** See {@link HttpApiFactory#closed}. */
  HttpApi unavailableHttpApi(
      NodeControl control,
      CallerChecks callers,
      @Nullable Replication replication,
      boolean hasConsole) {
    return httpApiFactory.closed(control, callers, replication, hasConsole);
  }

  /** Closes everything; it must not be in use any more. It may be called repeatedly. */
  @Override
  public void close() {
    transfers.close();
    sessions.close();
    engine.close();
  }
}
