package io.defradb.engine;

import io.defradb.acp.LocalAccessControl;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.embedding.Embedder;
import io.defradb.embedding.HttpEmbedder;
import io.defradb.error.JavaModules;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.sealed.SealedStore;
import java.net.http.HttpClient;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Builds the components that document writes use from the database engine's settings: commit
 * signing, index maintenance, access control and vector embeddings.
 */
final class WriteSetup {
  private static final Duration EMBEDDING_CONNECT_MAX = Duration.ofSeconds(10);
  private static final int SIGNATURES_WAITING_MAX = 256;

  private WriteSetup() {}

  /**
   * @param signing see {@link #signing()}
   */
  static WriteSettings settings(
      KeyValueStore store,
      EngineSettings settings,
      Executor signing,
      InstantSource clock,
      SecureRandom random) {
    var idleCoreExecutor =
        new IdleCoreExecutor(signing, Runtime.getRuntime().availableProcessors());
    return new WriteSettings(
        new BlockFactory(settings.signer(), idleCoreExecutor),
        indexes(store),
        WriteRandom.of(random),
        new LocalAccessControl(
            settings.hasPolicies(), settings.publicDocuments(), clock, settings.policyParser()),
        clock,
        embedder());
  }

  /** Creates the threads that sign documents on the other cores; they start when first needed. */
  static ExecutorService signing() {
    int others = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
    var executor =
        new ThreadPoolExecutor(
            others,
            others,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(SIGNATURES_WAITING_MAX),
            new DaemonThreads("sign"),
            new ThreadPoolExecutor.DiscardPolicy());
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /** Creates the embedding client; its HTTP client and threads start with the first vector. */
  private static Embedder embedder() {
    if (!JavaModules.hasHttpClient()) {
      return (how, text, waiting) -> {
        throw JavaModules.missingHttpClient();
      };
    }
    var apiKey =
        new HttpEmbedder.ApiKey(environment("OPENAI_API_KEY"), environment("OPENAI_BASE_URL"));
    return new HttpEmbedder(
        () -> HttpClient.newBuilder().connectTimeout(EMBEDDING_CONNECT_MAX).build(),
        apiKey,
        HttpEmbedder.Limits.DEFAULT);
  }

  private static String environment(String name) {
    return Objects.requireNonNullElse(System.getenv(name), "");
  }

  /** Returns the indexes of a store. An encrypted store hides the values in their entries. */
  static DocumentIndexes indexes(KeyValueStore store) {
    return new DocumentIndexes(
        new IndexKeys(store instanceof SealedStore sealed ? sealed.indexKey() : null));
  }
}
