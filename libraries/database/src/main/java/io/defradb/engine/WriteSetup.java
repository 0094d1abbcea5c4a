package io.defradb.engine;

import io.defradb.acp.LocalAccessControl;
import io.defradb.crypto.Hkdf;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.IdleCoreExecutor;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.embedding.Embedder;
import io.defradb.embedding.HttpEmbedder;
import io.defradb.error.JavaModules;
import io.defradb.multiformats.Bytes;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Builds the components that document writes use from the database engine's settings: commit
 * signing, index maintenance, access control and vector embeddings.
 */
final class WriteSetup {
  private static final Duration EMBEDDING_CONNECT_MAX = Duration.ofSeconds(10);
  private static final byte[] INDEX_KEY_INFO = "index".getBytes(StandardCharsets.US_ASCII);
  private static final int INDEX_KEY_BYTES = 32;
  private static final int SIGNATURES_WAITING_MAX = 256;

  private WriteSetup() {}

  /**
   * @param signing see {@link #signing()}
   */
  static WriteSettings settings(
      EngineSettings settings, Executor signing, InstantSource clock, SecureRandom random) {
    var idleCoreExecutor =
        new IdleCoreExecutor(signing, Runtime.getRuntime().availableProcessors());
    return new WriteSettings(
        new BlockFactory(settings.signer(), idleCoreExecutor),
        new DocumentIndexes(new IndexKeys(indexKey(settings))),
        WriteRandom.of(random),
        new LocalAccessControl(settings.hasPolicies(), clock, settings.policyParser()),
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

  /**
   * Returns the key that hides values in the index entries of an encrypted store. It is derived, so
   * that the encryption key itself is not used.
   */
  private static byte @Nullable [] indexKey(EngineSettings settings) {
    Bytes encryption = settings.encryptionKey();
    return encryption == null || settings.location().directory() == null
        ? null
        : Hkdf.derive(encryption.toArray(), new byte[0], INDEX_KEY_INFO, INDEX_KEY_BYTES);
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
}
