package io.defradb.replication.pull;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.log.ByteSink;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import io.defradb.replication.headexchange.ChainCodec;
import io.defradb.replication.rpc.SingleMessages;
import io.defradb.schedule.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Serves the pull protocol: lists the heads of changed documents to a peer, and holds a request
 * until there is a change. The peer stores its position. Thread-safe and non-blocking.
 */
public final class PullServer implements AutoCloseable {
  public static final String PROTOCOL = "/defradb-jvm/pull/1.0.0";

  /** Beyond this number of open requests, each peer still has {@link #FAIR_REQUESTS}. */
  private static final int REQUESTS_MAX = 64;

  private static final int FAIR_REQUESTS = 4;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** Time for which a request can wait for a rate limit, well below the timeout of clients. */
  private static final Duration RATE_WAIT_MAX = Duration.ofSeconds(15);

  /** Pause between the reads of such a request, which find the changes of other collections. */
  private static final Duration RATE_PAUSE_MAX = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final PageReader reader;
  private final LogWaits waits;
  private final Function<PeerId, CompletionStage<Principal>> identities;
  private final Executor workers;
  private final Bytes instance;
  private final FairShareLimiter<PeerId> limiter =
      new FairShareLimiter<>(REQUESTS_MAX, FAIR_REQUESTS);

  /**
   * Registers the protocol with the host. {@code identities} returns the identity that a peer
   * proves.
   */
  public PullServer(
      Host host,
      PageReader reader,
      EventBus events,
      Function<PeerId, CompletionStage<Principal>> identities,
      Scheduler scheduler) {
    this.loop = host.loop();
    this.reader = reader;
    this.waits = new LogWaits(scheduler, events, new WaitScan(reader));
    this.identities = identities;
    this.workers = scheduler.workers();
    byte[] start = ByteBuffer.allocate(Long.BYTES).putLong(loop.nanoTime()).array();
    this.instance = Bytes.wrap(Arrays.copyOf(Sha256.hash(start), Long.BYTES));
    host.listen(waits);
    host.handle(List.of(PROTOCOL), this::serve);
  }

  /** Lets the waiting clients learn at once that the decisions of the sharing have changed. */
  public void sharingChanged() {
    waits.wakeAll();
  }

  private void serve(Stream stream) {
    SingleMessages.serve(
        stream,
        limiter,
        PullRequest.BYTES_MAX,
        READ_TIMEOUT,
        message -> {
          PullRequest request = PullRequest.decode(message);
          return principal(stream.remotePeer(), request)
              .thenCompose(principal -> respond(stream.connection(), principal, request));
        });
  }

  private CompletionStage<Principal> principal(PeerId peer, PullRequest request) {
    return CompletableFuture.supplyAsync(() -> reader.isProtected(request), workers)
        .thenCompose(
            isProtected ->
                isProtected
                    ? identities.apply(peer)
                    : CompletableFuture.completedFuture(Principal.ANONYMOUS));
  }

  private CompletionStage<Bytes> respond(
      Connection connection, Principal principal, PullRequest request) {
    if (request instanceof PullRequest.Changes changes) {
      waits.cancel(connection);
      var page = new CompletableFuture<PullPage>();
      long deadlineNanos = loop.nanoTime() + changes.timeout().toNanos();
      read(
          new Poll(reader, connection, principal, changes),
          0,
          loop.nanoTime(),
          deadlineNanos,
          page);
      return page.thenApply(PullPage::encode);
    }
    if (request instanceof PullRequest.Check check) {
      return CompletableFuture.supplyAsync(() -> check(connection.remotePeer(), check), workers);
    }
    return CompletableFuture.supplyAsync(
        () -> {
          var out = new ByteSink();
          ChainCodec.write(
              out, reader.heads(connection.remotePeer(), principal, (PullRequest.Heads) request));
          return Bytes.wrap(out.toBytes());
        },
        workers);
  }

  private Bytes check(PeerId peer, PullRequest.Check request) {
    try (Transaction transaction = reader.database().begin(true)) {
      return CheckResult.of(request, peer, instance, reader.sharing(), transaction).encode();
    }
  }

  /** Reads and waits in turns, until there are news for the client or the deadline has passed. */
  private void read(
      Poll poll,
      long skippedSeq,
      long startNanos,
      long deadlineNanos,
      CompletableFuture<PullPage> response) {
    LogWaits.Version version = waits.version();
    var unused =
        CompletableFuture.completedFuture(skippedSeq)
            .thenApplyAsync(poll::read, workers)
            .thenCompose(
                result -> {
                  if (!result.pause().isZero()
                      && loop.nanoTime() - startNanos < RATE_WAIT_MAX.toNanos()) {
                    loop.schedule(
                        Collections.min(List.of(result.pause(), RATE_PAUSE_MAX)),
                        () -> read(poll, 0, startNanos, deadlineNanos, response));
                    return CompletableFuture.<Void>completedFuture(null);
                  }
                  Poll.Interest interest = result.interest();
                  Duration left = Duration.ofNanos(deadlineNanos - loop.nanoTime());
                  CompletionStage<Long> wait =
                      interest == null || left.toNanos() <= 0
                          ? CompletableFuture.completedFuture(LogWait.ENDED)
                          : waits.await(poll.connection, interest, version, left);
                  return wait.thenAccept(
                      seq -> {
                        if (seq == LogWait.ENDED) {
                          response.complete(result.page());
                        } else {
                          read(poll, seq, startNanos, deadlineNanos, response);
                        }
                      });
                })
            .exceptionally(
                failure -> {
                  response.completeExceptionally(failure);
                  return null;
                });
  }

  @Override
  public void close() {
    waits.close();
  }
}
