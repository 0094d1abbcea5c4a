package io.defradb.embedded;

import io.defradb.acp.PublicDocuments;
import io.defradb.api.PublicApi;
import io.defradb.db.backup.UnfinishedExports;
import io.defradb.db.feed.Feed;
import io.defradb.ddl.CollectionEditor;
import io.defradb.engine.DatabaseEngine;
import io.defradb.engine.EngineSettings;
import io.defradb.engine.StoreLocation;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.JavaModules;
import io.defradb.event.EventBus;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.graphql.view.MaterializedViews;
import io.defradb.graphql.view.StoredViewQueries;
import io.defradb.heap.HeapLimits;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.query.operator.QueryLimits;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.v019.Dialect;
import io.defradb.v019.policy.PolicyText;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Configures and opens an {@link EmbeddedDatabase}. */
@PublicApi
public final class EmbeddedDatabaseBuilder {
  private static final Set<Integer> AES_BYTES = Set.of(16, 24, 32);

  private @Nullable Path directory;
  private @Nullable Bytes encryptionKey;
  private @Nullable Identity identity;
  private Durability durability = Durability.SYNC;
  private long cacheBytes = StoreLocation.CACHE_BYTES_MIN;
  private boolean isLossAccepted;
  private boolean signsWholeCommits;
  private PublicDocuments publicDocuments = PublicDocuments.REJECTED;

  EmbeddedDatabaseBuilder() {
    JavaModules.requireClasses(
        getClass(),
        "run.endive.compiler.MachineFactoryCompiler",
        "com.fasterxml.jackson.databind.JsonNode",
        "org.slf4j.Logger",
        "org.yaml.snakeyaml.Yaml");
  }

  /**
   * Stores the database in a folder, which is created if it is missing. Without a folder it is in
   * memory, and lost when it is closed.
   */
  public EmbeddedDatabaseBuilder directory(Path directory) {
    this.directory = directory;
    return this;
  }

  /**
   * Encrypts all values in the folder. The same key is needed every time; a database that was
   * created without a key cannot be encrypted later.
   *
   * @param key 16, 24 or 32 secret random bytes for AES
   * @throws DefraException if the key has another length
   */
  public EmbeddedDatabaseBuilder encryptionKey(byte[] key) {
    if (!AES_BYTES.contains(key.length)) {
      throw new DefraException(
          ErrorCode.INVALID_KEY, "an encryption key has 16, 24 or 32 bytes", "Bytes", key.length);
    }
    this.encryptionKey = Bytes.copyOf(key);
    return this;
  }

  /**
   * Signs every change, so that others can verify its author. The key's identity also owns the
   * documents that it creates in collections with an access policy. Without a key, changes are not
   * signed, and only documents that everybody may read are visible in such collections. A database
   * that joins a fleet without a key generates and stores one.
   *
   * @param key a private secp256k1 key of 32 bytes, or the text {@code ed25519:} and a private key
   * @throws DefraException if the key is invalid
   */
  public EmbeddedDatabaseBuilder signingKey(byte[] key) {
    this.identity = Identity.fromStored(key.clone());
    return this;
  }

  /**
   * Chooses whether a database without a {@link #signingKey} may create documents in collections
   * with an access policy. They have no owner, so everybody may read, update and delete them.
   */
  public EmbeddedDatabaseBuilder allowPublicDocuments(boolean isAllowed) {
    this.publicDocuments = PublicDocuments.allowedIf(isAllowed);
    return this;
  }

  /**
   * Chooses whether each change gets one signature, which covers all its fields. Without this, the
   * first value of each field is also signed, as the Go node does it. One signature is faster and
   * smaller, and all nodes accept it.
   */
  public EmbeddedDatabaseBuilder signWholeCommits(boolean isWhole) {
    this.signsWholeCommits = isWhole;
    return this;
  }

  /**
   * Chooses whether each change is synced to disk before its method returns, which is the default.
   * Without this, the changes of the last second can be lost if the machine loses power, but not if
   * only the process ends.
   */
  public EmbeddedDatabaseBuilder syncWrites(boolean isSynced) {
    this.durability = isSynced ? Durability.SYNC : Durability.OS;
    return this;
  }

  /**
   * Chooses whether a folder whose write-ahead log is damaged is opened with the changes before the
   * damage. Earlier {@link ChangePosition}s are then no longer valid. Without this, such a folder
   * is rejected and stays unchanged.
   */
  public EmbeddedDatabaseBuilder acceptLostWrites(boolean isAccepted) {
    this.isLossAccepted = isAccepted;
    return this;
  }

  /**
   * Sets the native memory in which the folder's data are cached. The default and minimum is 64
   * MiB.
   */
  public EmbeddedDatabaseBuilder cacheBytes(long bytes) {
    this.cacheBytes = bytes;
    return this;
  }

  /**
   * Opens the database. On a full disk it can be read, and written as soon as there is space.
   *
   * @throws DefraException if another process uses the folder, if the encryption key is wrong or
   *     missing, or if the folder contains something else or has lost acknowledged changes
   */
  public EmbeddedDatabase open() {
    var location =
        directory == null ? StoreLocation.MEMORY : new StoreLocation(directory, null, cacheBytes);
    location.requireUsable();
    Identity signer = identity;
    var settings =
        new EngineSettings(
            location,
            durability,
            encryptionKey,
            signer == null ? null : signer.privateKey(),
            true,
            new PolicyText(),
            JsonFilters::parse,
            () -> {},
            publicDocuments);
    var events = new EventBus();
    InstantSource clock = InstantSource.system();
    var random = new SecureRandom();
    DatabaseEngine engine;
    try {
      engine =
          DatabaseEngine.open(location.openFiles(isLossAccepted), settings, events, clock, random);
    } catch (DefraException failure) {
      throw failure.code() == ErrorCode.ENCRYPTION_KEY_MISMATCH && encryptionKey == null
          ? failure.with(
              "Reason",
              "the folder is encrypted; give its key to encryptionKey(). For the folder of a node,"
                  + " `defradb keyring export encryption-key` prints the key in hexadecimal")
          : failure;
    }
    engine.database().signWholeCommits(signsWholeCommits);
    var author = new DatabaseIdentity(engine.database(), signer, random);
    var exports = new UnfinishedExports(directory);
    exports.deleteAbandoned();
    return new EmbeddedDatabase(
        engine,
        new Feed(engine.database(), engine.feedState(), events, clock),
        exports,
        services(engine, author),
        new SyncStarter(engine, events, author, directory));
  }

  private static RequestServices services(DatabaseEngine engine, DatabaseIdentity author) {
    HeapLimits heap = HeapLimits.ofProcess();
    var limits = new QueryLimits(heap.queryBytesMax(), heap.answerBytesMax());
    var parser = new GraphqlParser();
    var runner = Dialect.newRequestRunner(limits, new StoredViewQueries(parser));
    engine.refreshViewsWith(new MaterializedViews(runner)::refreshAll);
    return new RequestServices(new GraphqlExecutor(parser, runner), new CollectionEditor(), author);
  }
}
