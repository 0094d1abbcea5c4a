package io.defradb.sourcehub;

import io.defradb.crypto.PrivateKey;
import io.defradb.db.Database;
import io.defradb.db.ExternalAccess;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.logging.Loggers;
import io.defradb.logging.TaskFailures;
import io.defradb.sourcehub.chain.AcpCommands;
import io.defradb.sourcehub.chain.AcpQueries;
import io.defradb.sourcehub.chain.ChainConnection;
import io.defradb.sourcehub.chain.CometClient;
import io.defradb.sourcehub.chain.Profile;
import io.defradb.sourcehub.chain.TransactionSender;
import io.defradb.sourcehub.chain.TransactionSigner;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Leaves the policies, owners, relationships and decisions of a database to a SourceHub chain. If
 * the chain fails, the documents of protected collections are closed. Thread-safe.
 */
public final class SourceHubAccess implements ExternalAccess {
  private static final Logger LOG = Loggers.get("acp");
  private static final Duration BLOCK_PAUSE_MAX = Duration.ofMinutes(1);
  private static final long STOP_SECONDS = 10;

  private final SourceHubSettings settings;
  private final Profile profile;
  private final ChainConnection connection;
  private final TransactionSender sender;
  private final ScheduledExecutorService thread;
  private final AtomicBoolean isWakeQueued = new AtomicBoolean();
  private volatile @Nullable Running running;

  private record Running(Chain chain, RightsWatcher watcher) {}

  private SourceHubAccess(SourceHubSettings settings, PrivateKey account, ThreadFactory threads) {
    this.settings = settings;
    this.profile = Profile.named(settings.profile());
    this.connection =
        new ChainConnection(settings.grpcAddress(), settings.chainId(), BLOCK_PAUSE_MAX);
    var signer = new TransactionSigner(account, profile, settings.fee());
    this.sender =
        new TransactionSender(connection, new CometClient(settings.cometRpcAddress()), signer);
    this.thread = Executors.newSingleThreadScheduledExecutor(threads);
  }

  /**
   * Creates the access control without contacting the chain.
   *
   * @param account the secp256k1 key of the account that pays for transactions
   * @throws DefraException INVALID_CONFIG
   */
  public static ExternalAccess create(
      SourceHubSettings settings, PrivateKey account, ThreadFactory threads) {
    return new SourceHubAccess(settings, account, threads);
  }

  @Override
  public String name() {
    return settings.profile() + ":" + settings.chainId();
  }

  @Override
  public void start(Database database, LongSupplier lastSeq, TaskFailures failures) {
    var queries = new AcpQueries(connection, profile);
    var views = new ResourceViews(queries, settings.cacheTime(), sender::confirmedHeight, lastSeq);
    var chain = new Chain(queries, new AcpCommands(sender, profile), views);
    var watcher = new RightsWatcher(chain, database, thread::isShutdown, failures);
    running = new Running(chain, watcher);
    long pause = settings.cacheTime().toMillis() / 2;
    var _ = thread.scheduleWithFixedDelay(watcher, 0, pause, TimeUnit.MILLISECONDS);
    LOG.atInfo()
        .addKeyValue("ChainID", settings.chainId())
        .addKeyValue("Account", sender.address())
        .log("Using SourceHub");
  }

  @Override
  public Session within(Transaction transaction) {
    Running started = Objects.requireNonNull(running, "not started");
    return new ChainSession(
        started.chain, transaction, settings.publicDocuments(), () -> wake(started.watcher));
  }

  private synchronized void wake(RightsWatcher watcher) {
    if (!thread.isShutdown() && isWakeQueued.compareAndSet(false, true)) {
      thread.execute(() -> {
        isWakeQueued.set(false);
        watcher.run();
      });
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      thread.shutdown();
    }
    connection.close();
    try {
      if (!thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("The watcher of SourceHub does not stop");
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
