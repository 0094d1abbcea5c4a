package io.defradb.mqtt;

import io.defradb.acp.Principal;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.restore.BrokerSession;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.logging.Loggers;
import io.defradb.mqtt.wire.BrokerConnection;
import io.defradb.mqtt.wire.Credentials;
import io.defradb.retry.Backoff;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;

/**
 * Keeps a node subscribed to its broker, on a thread of its own. It connects again after a failure,
 * and when its source changes. Thread-safe.
 */
public final class MqttSubscriber implements MqttIntake {
  private static final Logger LOG = Loggers.get("mqtt");
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofMillis(250), Duration.ofSeconds(4));

  /** The step of the backoff while there is no source: one second. */
  private static final int IDLE_STEP = 2;

  private static final Duration SOURCE_WAIT = Duration.ofMinutes(1);
  private static final Duration STOP_WAIT = Duration.ofSeconds(2);

  /** A connection that ends sooner has not solved the last problem. */
  private static final Duration STABLE = Duration.ofSeconds(10);

  private final Database database;
  private final Supplier<Optional<MqttSource>> sources;
  private final Credentials credentials;
  private final InstantSource clock;
  private final MessageWriter writer;
  private final IntakeState state = new IntakeState();
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Semaphore newSources = new Semaphore(0);
  private final Thread thread;
  private volatile Socket socket = new Socket(Proxy.NO_PROXY);

  /**
   * Creates a subscriber, which waits for {@link #start}.
   *
   * @param sources returns the current source, without blocking. It throws a {@link DefraException}
   *     with the reason if the node cannot use its source
   * @param owner writes the documents, and owns the protected documents
   */
  public MqttSubscriber(
      Database database,
      Supplier<Optional<MqttSource>> sources,
      Credentials credentials,
      Principal owner,
      InstantSource clock,
      ThreadFactory threads) {
    this.database = database;
    this.sources = sources;
    this.credentials = credentials;
    this.clock = clock;
    this.writer = new MessageWriter(database, owner);
    this.thread = threads.newThread(this::run);
  }

  public void start() {
    thread.start();
  }

  @Override
  public void noteSource() {
    if (newSources.availablePermits() == 0) {
      newSources.release();
    }
  }

  private void run() {
    try {
      Duration pause = Duration.ZERO;
      long failures = 0;
      while (!closed.await(pause.toMillis(), TimeUnit.MILLISECONDS)) {
        long begin = System.nanoTime();
        boolean hasSource = attempt();
        boolean isAgain = !pause.isZero() && System.nanoTime() - begin < STABLE.toNanos();
        failures = !hasSource ? IDLE_STEP : isAgain ? failures + 1 : 0;
        pause = BACKOFF.step(failures);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Runs one connection, and returns whether one was tried. */
  private boolean attempt() throws InterruptedException {
    try {
      MqttSource source = sources.get().orElse(null);
      state.use(source == null ? "" : source.broker());
      if (source == null) {
        state.set(false, "");
        if (newSources.tryAcquire(SOURCE_WAIT.toSeconds(), TimeUnit.SECONDS)) {
          newSources.drainPermits();
        }
        return false;
      }
      writer.mapper(source).requireAnyFit();
      subscribe(source);
    } catch (IOException failure) {
      fail("the broker is unavailable: " + describe(failure));
    } catch (UncheckedIOException failure) {
      fail("the broker is unavailable: " + describe(Objects.requireNonNull(failure.getCause())));
    } catch (DefraException failure) {
      fail(failure.getMessage());
      return false;
    } catch (RuntimeException failure) {
      LOG.error("The MQTT subscriber failed", failure);
      fail("the subscriber has failed; see the node's log");
    }
    return true;
  }

  private void fail(String problem) {
    if (closed.getCount() > 0) {
      state.set(false, problem);
    }
  }

  private void subscribe(MqttSource source) throws IOException, InterruptedException {
    String clientId = source.clientId().isEmpty() ? storedClientId() : source.clientId();
    writer.watch.retain(source.topics());
    BrokerSession.State last =
        database
            .read(it -> Optional.ofNullable(new StoredSession(it.local()).state()))
            .orElse(null);
    if (last != null
        && last.broker().equals(source.broker())
        && !last.clientId().equals(clientId)) {
      endSession(source, last.clientId());
    }
    if (isWanted(source)) {
      try (BrokerConnection connection = newConnection()) {
        pump(connection, source, clientId).run();
      } finally {
        writer.releases.noteBreak();
      }
    }
  }

  /** Stores the messages of the previous client ID, and deletes its session. */
  private void endSession(MqttSource source, String clientId)
      throws IOException, InterruptedException {
    try {
      try (BrokerConnection connection = newConnection()) {
        pump(connection, source, clientId).drain();
      }
      if (isWanted(source)) {
        try (BrokerConnection connection = newConnection()) {
          connection.deleteSession(source, clientId, credentials);
        }
      }
    } catch (ProtocolException rejected) {
      LOG.atWarn()
          .addKeyValue("Error", rejected.getMessage())
          .log("Ending the previous MQTT session failed");
    }
  }

  private BrokerConnection newConnection() {
    socket = new Socket(Proxy.NO_PROXY);
    return new BrokerConnection(socket);
  }

  private MessagePump pump(BrokerConnection connection, MqttSource source, String clientId)
      throws IOException {
    boolean hasSession = connection.connect(source, clientId, credentials);
    var subscriptions = new Subscriptions(database, connection, source, clientId, hasSession);
    if (subscriptions.hasLostSession()) {
      state.noteLostSession();
    }
    return new MessagePump(
        connection, source, subscriptions, writer, state, clock, () -> isWanted(source));
  }

  private boolean isWanted(MqttSource source) {
    return closed.getCount() > 0 && sources.get().equals(Optional.of(source));
  }

  private String storedClientId() {
    ConflictRetry.OWN.commit(database, it -> new StoredSession(it.local()).clientId());
    database.sync();
    return database.read(it -> new StoredSession(it.local()).clientId());
  }

  private static String describe(IOException failure) {
    return switch (failure) {
      case EOFException _ ->
          "it has closed the connection. If it does so at once, check the port, TLS and the client ID";
      case SSLException _ ->
          "TLS has failed; check --mqtt-ca-file and --mqtt-cert-file: " + failure.getMessage();
      case UnknownHostException _ -> "its name is unknown";
      default -> String.valueOf(failure.getMessage());
    };
  }

  @Override
  public Status status() {
    long kept;
    try {
      kept =
          database.read(
              transaction -> new KeptMessages(transaction, KeptMessages.Kind.REJECTED).count());
    } catch (DefraException reportedByTheStore) {
      kept = 0;
    }
    return state.status(kept, writer.watch.warnings(clock.instant()));
  }

  @Override
  public List<Rejection> rejections(long after, int max) {
    return writer.rejections(after, max);
  }

  @Override
  public List<Rejection> samples() {
    return writer.samples();
  }

  @Override
  public Retry retry() {
    return writer.retry(
        sources
            .get()
            .orElseThrow(() ->
                new DefraException(ErrorCode.INVALID_ARGUMENT, "this node has no rules for MQTT")),
        true,
        () -> {});
  }

  @Override
  public long discard(long upTo) {
    return writer.discard(upTo);
  }

  /** Acknowledges the running batch and disconnects, unless that takes several seconds. */
  @Override
  public void close() {
    closed.countDown();
    noteSource();
    try {
      thread.join(STOP_WAIT.toMillis());
      socket.close();
      thread.join(STOP_WAIT.toMillis());
    } catch (IOException failure) {
      LOG.debug("Closing the connection to the broker failed", failure);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
