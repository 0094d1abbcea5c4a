package io.defradb.replication.protocol.keyexchange;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.KeySource;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.topic.RequestReplyTopics;
import io.defradb.retry.Backoff;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Requests the keys of encrypted documents from connected peers, and responds to such requests. A
 * peer responds only if it has all keys of a request. The first response with a key is used, and
 * requests for missing keys are repeated until a timeout. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // requests complete by themselves
public final class KeyExchange implements KeySource, AutoCloseable {
  static final String TOPIC = "encryption";

  private static final Logger LOG = Loggers.get("net");
  private static final int KEYS_PER_REQUEST = 100;
  private static final int OPEN_MAX = 64;
  private static final int WAITING_MAX = 10_000;

  private static final int READ_MAX = 8;
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Backoff REPEATS =
      Backoff.intervals(Backoff.doubling(Duration.ofMillis(250), LIMIT).steps());

  private final RequestReplyTopics topics;
  private final PeerId self;
  private final String did;
  private final EventLoop loop;
  private final Executor workers;
  private final RandomGenerator random;
  private final Database database;

  private final Map<Cid, CompletableFuture<Boolean>> pending = new HashMap<>();
  private final Queue<KeyQuery> waiting = new ArrayDeque<>();
  private int open;
  private boolean isClosed;

  /**
   * Creates the exchange; its {@link #server} must be served before a {@link #fetch}.
   *
   * @param did this node's DID, empty = none
   * @param loop the host's event loop
   * @param workers access the store and encrypt responses
   * @param random cryptographically secure, because keys are generated with it
   */
  public KeyExchange(
      Database database,
      RequestReplyTopics topics,
      PeerId self,
      String did,
      EventLoop loop,
      Executor workers,
      RandomGenerator random) {
    this.database = database;
    this.topics = topics;
    this.self = self;
    this.did = did;
    this.loop = loop;
    this.workers = workers;
    this.random = random;
  }

  public ProtocolServer.OfRequests<?, ?> server() {
    return new KeyServer(self, random);
  }

  private void store(Collection<Bytes> keys) {
    try (Transaction transaction = database.begin(false)) {
      keys.forEach(transaction.merger()::keepKey);
      transaction.commit();
    }
  }

  /**
   * Requests missing keys, sharing running requests for the same ones. Returns false without a
   * request if too many keys are pending.
   */
  @Override
  public CompletionStage<Boolean> fetch(Set<Cid> keys) {
    Set<CompletableFuture<Boolean>> ends = new HashSet<>();
    List<Cid> fresh = new ArrayList<>();
    synchronized (pending) {
      for (Cid key : keys) {
        CompletableFuture<Boolean> known = pending.get(key);
        if (known != null) {
          ends.add(known);
        } else {
          fresh.add(key);
        }
      }
      if (isClosed || pending.size() + fresh.size() > WAITING_MAX) {
        return CompletableFuture.completedFuture(false);
      }
      for (int i = 0; i < fresh.size(); i += KEYS_PER_REQUEST) {
        Set<Cid> some = Set.copyOf(fresh.subList(i, Math.min(fresh.size(), i + KEYS_PER_REQUEST)));
        var keyQuery = new KeyQuery(some);
        some.forEach(key -> pending.put(key, keyQuery.end));
        waiting.add(keyQuery);
        ends.add(keyQuery.end);
      }
    }
    next();
    return ends.stream()
        .reduce(
            CompletableFuture.completedFuture(true),
            (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
  }

  private void next() {
    while (true) {
      KeyQuery keyQuery;
      synchronized (pending) {
        if (isClosed || open >= OPEN_MAX || waiting.isEmpty()) {
          return;
        }
        keyQuery = waiting.remove();
        open++;
      }
      loop.execute(keyQuery::begin);
    }
  }

  /** Ends the pending requests as unsuccessful. */
  @Override
  public void close() {
    List<CompletableFuture<Boolean>> ends;
    synchronized (pending) {
      isClosed = true;
      waiting.clear();
      ends = List.copyOf(pending.values());
      pending.clear();
    }
    ends.forEach(end -> end.complete(false));
    topics.leave(TOPIC);
  }

  /** A request that is repeated with backoff until all keys have arrived or the time is up. */
  private final class KeyQuery implements RequestReplyTopics.Listener {
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final Set<Cid> keys;
    private final KeyFetchState state;
    private int attempts;
    private int reading;
    private RequestReplyTopics.@Nullable Request request;
    private EventLoop.@Nullable Timer repeat;

    KeyQuery(Set<Cid> keys) {
      this.keys = keys;
      this.state = new KeyFetchState(did, keys, random);
    }

    /** Starts the request. Like the methods that it calls, it runs on the event loop. */
    void begin() {
      EventLoop.Timer limit = loop.schedule(LIMIT, () -> end.complete(false));
      end.whenComplete((isMet, never) -> loop.run(() -> finish(limit)));
      request();
    }

    private void request() {
      if (end.isDone()) {
        return;
      }
      if (request != null) {
        request.close();
      }
      try {
        request = topics.request(TOPIC, state.request(), this);
      } catch (DefraException busy) {
        LOG.debug("Too many open requests, requesting keys later", busy);
      }
      repeat = loop.schedule(REPEATS.delay(attempts++, random), this::request);
    }

    @Override
    public void answered(PeerId peer, Bytes data) {
      if (end.isDone() || reading >= READ_MAX) {
        return;
      }
      reading++;
      try {
        workers.execute(() -> read(peer, data));
      } catch (RejectedExecutionException full) {
        reading--;
      }
    }

    private void read(PeerId peer, Bytes data) {
      boolean isMet = false;
      try {
        Map<Cid, Bytes> found = state.read(peer, data);
        if (!found.isEmpty()) {
          store(found.values());
          state.stored(found.keySet());
        }
        isMet = state.isComplete();
      } catch (DefraException refused) {
        LOG.atDebug()
            .addKeyValue("Peer", peer)
            .setCause(refused)
            .log("Rejected a response with encryption keys");
      } finally {
        boolean isDone = isMet;
        loop.execute(() -> noteRead(isDone));
      }
    }

    private void noteRead(boolean isMet) {
      reading--;
      if (isMet) {
        end.complete(true);
      }
    }

    private void finish(EventLoop.Timer limit) {
      limit.cancel();
      if (request != null) {
        request.close();
      }
      if (repeat != null) {
        repeat.cancel();
      }
      synchronized (pending) {
        keys.forEach(key -> pending.remove(key, end));
        open--;
      }
      next();
    }
  }
}
