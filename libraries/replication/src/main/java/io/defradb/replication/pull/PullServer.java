package io.defradb.replication.pull;

import io.defradb.acp.Principal;
import io.defradb.db.log.ByteSink;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.headexchange.ChainCodec;
import io.defradb.replication.rpc.SingleMessages;
import java.time.Duration;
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

  private static final int REQUESTS_MAX = 64;
  private static final int FAIR_REQUESTS = 4;
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Delay before a waiting request reads new log entries. It doubles while they concern other
   * documents.
   */
  private static final long DELAY_MILLIS_MIN = 4;

  private static final long DELAY_MILLIS_MAX = 256;

  private final EventLoop loop;
  private final PageReader reader;
  private final LogWaits waits;
  private final Function<PeerId, CompletionStage<Principal>> identities;
  private final Executor workers;
  private final FairShareLimiter<PeerId> limiter =
      new FairShareLimiter<>(REQUESTS_MAX, FAIR_REQUESTS);

  /** A request for changes that is being served. */
  private record Poll(
      Connection connection,
      Principal principal,
      List<PullRequest.Selection> selections,
      long deadlineNanos) {}

  /**
   * Registers the protocol with the host. {@code identities} returns the identity that a peer
   * proves.
   */
  public PullServer(
      Host host,
      PageReader reader,
      EventBus events,
      Function<PeerId, CompletionStage<Principal>> identities,
      Executor workers) {
    this.loop = host.loop();
    this.reader = reader;
    this.waits = new LogWaits(loop, events);
    this.identities = identities;
    this.workers = workers;
    host.handle(List.of(PROTOCOL), this::serve);
  }

  private void serve(Stream stream) {
    waits.cancel(stream.connection());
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
      var poll =
          new Poll(
              connection,
              principal,
              changes.selections(),
              loop.nanoTime() + changes.timeout().toNanos());
      return read(poll, changes.position(), DELAY_MILLIS_MIN).thenApply(PullPage::encode);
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

  private CompletionStage<PullPage> read(Poll poll, Bytes position, long delayMillis) {
    long count = waits.count();
    return CompletableFuture.supplyAsync(
            () ->
                reader.changes(
                    poll.connection.remotePeer(), poll.principal, poll.selections, position),
            workers)
        .thenCompose(
            page -> {
              long nanosLeft = poll.deadlineNanos - loop.nanoTime();
              if (!page.isIdle() || nanosLeft <= 0 || !poll.connection.isOpen()) {
                return CompletableFuture.completedFuture(page);
              }
              return waits
                  .await(
                      poll.connection,
                      count,
                      Duration.ofMillis(delayMillis),
                      Duration.ofNanos(nanosLeft))
                  .thenCompose(
                      isChanged ->
                          isChanged
                              ? read(
                                  poll,
                                  page.position(),
                                  Math.min(2 * delayMillis, DELAY_MILLIS_MAX))
                              : CompletableFuture.completedFuture(page));
            });
  }

  @Override
  public void close() {
    waits.close();
  }
}
