package io.defradb.replication.gate.changes;

import io.defradb.acp.Principal;
import io.defradb.event.EventBus;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import io.defradb.replication.gate.Gate;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Workers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reads the responses of the pull protocol: lists the heads of changed documents to a peer, and
 * holds a request until there is a change. The peer stores its position. Thread-safe and
 * non-blocking.
 */
public final class ChangeReader implements AutoCloseable {

  /** Time for which a request can wait for a rate limit, well below the timeout of clients. */
  private static final Duration RATE_WAIT_MAX = Duration.ofSeconds(15);

  /** Pause between the reads of such a request, which find the changes of other collections. */
  private static final Duration RATE_PAUSE_MAX = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final PageReader reader;
  private final LogWaits waits;
  private final Executor workers;

  public ChangeReader(
      Host host,
      Gate gate,
      FlowPacer pacer,
      EventBus events,
      Scheduler scheduler,
      InstantSource clock) {
    this.loop = host.loop();
    byte[] start = Bytes.utf8(host.id() + " " + loop.nanoTime()).toArray();
    Bytes instance = Bytes.wrap(Arrays.copyOf(Sha256.hash(start), Long.BYTES));
    this.reader = new PageReader(gate.database(), gate.views(), pacer, clock, instance);
    this.waits = new LogWaits(scheduler, events, new WaitScan(reader));
    this.workers = scheduler.workers();
    host.listen(waits);
  }

  /** Lets the waiting clients learn at once that the decisions of the sharing have changed. */
  public void sharingChanged() {
    waits.wakeAll();
  }

  /** Returns the encoded response. It requests the peer's identity if a collection has a policy. */
  public CompletionStage<Bytes> read(PeerAccess caller, PullRequest request) {
    return caller
        .readAs(null, view -> PageReader.isProtected(view.transaction(), request))
        .thenCompose(isProtected ->
            isProtected ? caller.prove() : CompletableFuture.completedFuture(Principal.ANONYMOUS))
        .thenCompose(principal -> respond(caller, principal, request));
  }

  private CompletionStage<Bytes> respond(
      PeerAccess caller, Principal principal, PullRequest request) {
    Connection connection = caller.connection();
    return switch (request) {
      case PullRequest.Changes changes -> {
        waits.cancel(connection);
        var page = new CompletableFuture<PullPage>();
        long deadlineNanos = loop.nanoTime() + changes.timeout().toNanos();
        read(
            new Poll(reader, connection, principal, changes),
            0,
            loop.nanoTime(),
            deadlineNanos,
            page);
        yield page.thenApply(PullPage::encode);
      }
      case PullRequest.Check check ->
          caller.read(view -> CheckResult.of(check, reader.instance(), view).encode());
      case PullRequest.Heads heads ->
          caller.readAs(principal, view -> reader.heads(view, heads).encode());
    };
  }

  /** Reads and waits in turns, until there are news for the client or the deadline has passed. */
  private void read(
      Poll poll,
      long skippedSeq,
      long startNanos,
      long deadlineNanos,
      CompletableFuture<PullPage> response) {
    LogWaits.Version version = waits.version();
    var _ =
        CompletableFuture.completedFuture(skippedSeq)
            .thenApplyAsync(
                poll::read,
                poll.isCatchingUp(skippedSeq) ? Workers.Lane.CATCH_UPS.of(workers) : workers)
            .thenCompose(result -> {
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
              return wait.thenAccept(seq -> {
                if (seq == LogWait.ENDED) {
                  response.complete(result.page());
                } else {
                  read(poll, seq, startNanos, deadlineNanos, response);
                }
              });
            })
            .exceptionally(failure -> {
              response.completeExceptionally(failure);
              return null;
            });
  }

  @Override
  public void close() {
    waits.close();
  }
}
