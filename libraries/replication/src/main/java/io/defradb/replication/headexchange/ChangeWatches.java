package io.defradb.replication.headexchange;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.rpc.Protocol;
import io.defradb.replication.rpc.ProtocolServer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lets a peer learn without polling that this node has changed: it opens a stream, which this node
 * resets after its next change. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure ends the watch
final class ChangeWatches implements ProtocolServer.OfStreams<PeerAccess, Bytes> {
  static final String LOG_PROTOCOL = "/defradb-jvm/watch-log/1.0.0";
  static final String SCHEMA_PROTOCOL = "/defradb-jvm/watch-schema/1.0.0";

  private static final Duration CHECK_PAUSE = Duration.ofSeconds(5);
  private static final PeerView.Version UNKNOWN = new PeerView.Version(-1, -1);

  private final Host host;

  /** The watches of peers. Like the fields below, used on the host's event loop only. */
  private final Map<Stream, CompletableFuture<Void>> served = new LinkedHashMap<>();

  /** The state at the last check. A new watch is compared with it, and so misses nothing. */
  private PeerView.Version checked = UNKNOWN;

  private boolean isChecking;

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

  ChangeWatches(Host host) {
    this.host = host;
  }

  /** Completes when a peer has changed or cannot report that. Completing it ends the watch. */
  CompletableFuture<Void> watch(PeerId peer, String protocol) {
    var ended = new CompletableFuture<Void>();
    if (!host.peers().protocols(peer).contains(protocol)) {
      ended.complete(null);
      return ended;
    }
    host.open(peer, List.of(protocol))
        .whenComplete(
            (stream, failure) -> {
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
              checkLater(caller);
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

  /** Schedules a check. Every peer sees the same version, so one access serves all watches. */
  private void checkLater(PeerAccess any) {
    if (!isChecking && !served.isEmpty()) {
      isChecking = true;
      host.loop().schedule(CHECK_PAUSE, () -> check(any));
    }
  }

  private void check(PeerAccess any) {
    any.read(PeerView::version)
        .exceptionally(failure -> UNKNOWN)
        .thenAcceptAsync(now -> endChanged(now, any), host.loop());
  }

  private void endChanged(PeerView.Version now, PeerAccess any) {
    boolean isSchemaChanged = now.generation() != checked.generation() || now.equals(UNKNOWN);
    boolean isLogChanged = isSchemaChanged || now.seq() != checked.seq();
    checked = now;
    served.forEach(
        (stream, ended) -> {
          if (stream.protocol().equals(LOG_PROTOCOL) ? isLogChanged : isSchemaChanged) {
            ended.complete(null);
          }
        });
    isChecking = false;
    checkLater(any);
  }
}
