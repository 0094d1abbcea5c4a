package io.defradb.replication.headexchange;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.digest.HeadSets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a peer learn without polling that this node has changed: it opens a stream, which this node
 * resets after its next change. Thread-safe and non-blocking.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every failure ends the watch
final class ChangeWatches {
  static final String LOG_PROTOCOL = "/defradb-jvm/watch-log/1.0.0";
  static final String SCHEMA_PROTOCOL = "/defradb-jvm/watch-schema/1.0.0";

  private static final Duration CHECK_PAUSE = Duration.ofSeconds(5);
  private static final int WATCHES_OF_PEER_MAX = 4;

  private final Host host;
  private final HeadSets sets;
  private final FairShareLimiter<PeerId> limiter = new FairShareLimiter<>(0, WATCHES_OF_PEER_MAX);

  /** The watches of peers. Like the fields below, used on the host's event loop only. */
  private final Map<Stream, CompletableFuture<Void>> served = new LinkedHashMap<>();

  /** The state at the last check. A new watch is compared with it, and so misses nothing. */
  private State checked = State.UNKNOWN;

  private boolean isChecking;

  private record State(long seq, long generation) {
    static final State UNKNOWN = new State(-1, -1);
  }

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

  ChangeWatches(Host host, HeadSets sets) {
    this.host = host;
    this.sets = sets;
    host.handle(List.of(LOG_PROTOCOL, SCHEMA_PROTOCOL), this::serve);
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

  private void serve(Stream stream) {
    if (!limiter.tryAcquire(stream.remotePeer())) {
      stream.reset();
      return;
    }
    var ended = new CompletableFuture<Void>();
    stream.read(new End(ended));
    host.loop()
        .execute(
            () -> {
              served.put(stream, ended);
              ended.thenRunAsync(() -> remove(stream), host.loop());
              checkLater();
            });
  }

  private void remove(Stream stream) {
    served.remove(stream);
    limiter.release(stream.remotePeer());
    stream.reset();
  }

  private void checkLater() {
    if (!isChecking && !served.isEmpty()) {
      isChecking = true;
      host.loop().schedule(CHECK_PAUSE, this::check);
    }
  }

  private void check() {
    CompletableFuture.completedFuture(sets)
        .thenCompose(
            all -> all.query(now -> new State(now.log().newestSeq(), now.catalog().generation())))
        .exceptionally(failure -> State.UNKNOWN)
        .thenAcceptAsync(this::endChanged, host.loop());
  }

  private void endChanged(State now) {
    boolean isSchemaChanged = now.generation != checked.generation || now.equals(State.UNKNOWN);
    boolean isLogChanged = isSchemaChanged || now.seq != checked.seq;
    checked = now;
    served.forEach(
        (stream, ended) -> {
          if (stream.protocol().equals(LOG_PROTOCOL) ? isLogChanged : isSchemaChanged) {
            ended.complete(null);
          }
        });
    isChecking = false;
    checkLater();
  }
}
