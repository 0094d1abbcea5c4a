package io.defradb.replication.protocol.headexchange;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.retry.Backoff;
import io.defradb.schedule.Outcome;
import io.defradb.schedule.Scheduler;
import io.defradb.schedule.Task;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lets a peer learn without polling that this node has changed: it opens a stream, which this node
 * resets after its next change. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure ends the watch
public final class ChangeWatches implements ProtocolServer.OfStreams<PeerAccess, Bytes> {
  public static final String LOG_PROTOCOL = "/defradb-jvm/watch-log/1.0.0";
  public static final String SCHEMA_PROTOCOL = "/defradb-jvm/watch-schema/1.0.0";

  private static final Duration CHECK_PAUSE = Duration.ofSeconds(5);
  private static final PeerView.Version UNKNOWN = new PeerView.Version(-1, -1);

  private final Host host;
  private final Task checks;

  /** The watches of peers. Like the fields below, used on the host's event loop only. */
  private final Map<Stream, CompletableFuture<Void>> served = new LinkedHashMap<>();

  /** The state at the last check. A new watch is compared with it, and so misses nothing. */
  private PeerView.Version checked = UNKNOWN;

  /** The access of any watching peer. All peers see the same version, so one serves all watches. */
  private volatile @Nullable PeerAccess access;

  /** Completes a future when its stream ends in any way. */
  private record End(CompletableFuture<Void> ended) implements StreamReader {
    @Override
    public void data(Bytes bytes) {
      ended.complete(null);
    }

    @Override
    public void end() {
      ended.complete(null);
    }

    @Override
    public void failed(DefraException failure) {
      ended.complete(null);
    }
  }

  public ChangeWatches(Host host, Scheduler scheduler) {
    this.host = host;
    this.checks = scheduler.task("Checking for watched changes", Backoff.LOCAL, this::check);
  }

  /** Completes when a peer has changed or cannot report that. Completing it ends the watch. */
  public CompletableFuture<Void> watch(PeerId peer, String protocol) {
    var ended = new CompletableFuture<Void>();
    if (!host.peers().protocols(peer).contains(protocol)) {
      ended.complete(null);
      return ended;
    }
    host.open(peer, List.of(protocol))
        .whenComplete((stream, failure) -> {
          if (stream == null) {
            ended.complete(null);
          } else {
            stream.read(new End(ended));
            ended.thenRun(stream::reset);
          }
        });
    return ended;
  }

  @Override
  public Protocol<PeerAccess, Bytes> protocol() {
    return new Protocol<>(
        Protocol.Transport.STREAM,
        List.of(LOG_PROTOCOL, SCHEMA_PROTOCOL),
        new Protocol.Limits(0, 0, 4),
        empty -> empty,
        Check.VIEW);
  }

  @Override
  public CompletionStage<?> serve(PeerAccess caller, Stream stream) {
    var ended = new CompletableFuture<Void>();
    stream.read(new End(ended));
    return CompletableFuture.runAsync(
            () -> {
              served.put(stream, ended);
              access = caller;
              checks.request(CHECK_PAUSE);
            },
            host.loop())
        .thenCompose(added -> ended)
        .thenRunAsync(
            () -> {
              served.remove(stream);
              stream.reset();
            },
            host.loop());
  }

  private CompletionStage<Outcome> check() {
    return Objects.requireNonNull(access)
        .read(PeerView::version)
        .exceptionally(failure -> UNKNOWN)
        .thenApplyAsync(this::endChanged, host.loop());
  }

  private Outcome endChanged(PeerView.Version now) {
    boolean isSchemaChanged = now.generation() != checked.generation() || now.equals(UNKNOWN);
    boolean isLogChanged = isSchemaChanged || now.seq() != checked.seq();
    checked = now;
    served.forEach((stream, ended) -> {
      if (stream.protocol().equals(LOG_PROTOCOL) ? isLogChanged : isSchemaChanged) {
        ended.complete(null);
      }
    });
    return served.isEmpty() ? Outcome.DONE : new Outcome.Repeat(CHECK_PAUSE);
  }
}
