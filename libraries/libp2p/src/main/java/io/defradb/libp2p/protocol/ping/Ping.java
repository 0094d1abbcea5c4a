package io.defradb.libp2p.protocol.ping;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.host.StreamReader;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Implements the libp2p ping protocol: measures the round-trip time to a peer and echoes the pings
 * of other peers. Each peer has at most one ping stream at a time, as the ping specification
 * requires. Thread-safe.
 */
public final class Ping {
  public static final String PROTOCOL = "/ipfs/ping/1.0.0";

  static final int PAYLOAD_BYTES = 32;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Host host;
  private final RandomGenerator random;

  /** The latest unfinished ping to each peer; the next one waits for it. */
  private final Map<PeerId, CompletableFuture<Duration>> latestPings = new ConcurrentHashMap<>();

  /** Creates a pinger. {@code random} generates the payloads. */
  public Ping(Host host, RandomGenerator random) {
    this.host = host;
    this.random = random;
  }

  /**
   * Registers a handler that echoes what peers send. Idle ping streams stay open, as they cost
   * little.
   */
  public static void serve(Host host) {
    host.handle(List.of(PROTOCOL), stream -> stream.read(new Echo(stream)));
  }

  /**
   * Measures the round-trip time of 32 random bytes. Fails with {@code PEER_TIMEOUT} after 10
   * seconds and with {@code PEER_FAULT} if the response differs.
   */
  public CompletionStage<Duration> ping(PeerId peer) {
    var result = new CompletableFuture<Duration>();
    CompletableFuture<Duration> previous = latestPings.put(peer, result);
    CompletionStage<?> previousEnded =
        previous == null
            ? CompletableFuture.completedStage(null)
            : previous.handle((duration, failure) -> null);
    previousEnded
        .thenCompose(_ -> result.isDone() ? result : send(peer))
        .whenComplete((duration, failure) -> {
          latestPings.remove(peer, result);
          if (failure == null) {
            result.complete(duration);
          } else {
            result.completeExceptionally(failure);
          }
        });
    return result.orTimeout(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS); // earlier pings delay it
  }

  private CompletionStage<Duration> send(PeerId peer) {
    byte[] payload = new byte[PAYLOAD_BYTES];
    random.nextBytes(payload);
    return host.open(peer, List.of(PROTOCOL))
        .thenCompose(stream -> new PingRequest(stream, Bytes.wrap(payload)).send());
  }

  /**
   * Echoes received data. Data that arrives faster than it is echoed waits within the receive
   * window.
   */
  private record Echo(Stream stream) implements StreamReader {
    @Override
    public void data(Bytes bytes) {
      stream.pause();
      stream
          .write(bytes)
          .whenComplete((written, failure) -> {
            if (failure == null) {
              stream.resume();
            } else {
              stream.reset(); // a paused stream would stay open as long as the connection
            }
          });
    }

    @Override
    public void end() {
      stream.closeWrite();
    }

    @Override
    public void failed(DefraException failure) {
      // The stream is gone, so there is nothing to echo to.
    }
  }

  /** One outgoing ping. */
  private static final class PingRequest implements StreamReader {
    private final Stream stream;
    private final Bytes payload;
    private final CompletableFuture<Duration> roundTrip = new CompletableFuture<>();
    private long sentNanos;
    private int matchedBytes;

    PingRequest(Stream stream, Bytes payload) {
      this.stream = stream;
      this.payload = payload;
    }

    CompletionStage<Duration> send() {
      EventLoop loop = stream.connection().loop();
      loop.run(() -> {
        EventLoop.Timer timer =
            loop.schedule(TIMEOUT, () -> fail(ErrorCode.PEER_TIMEOUT, "ping timed out"));
        var _ = roundTrip.whenComplete((duration, failure) -> timer.cancel());
        sentNanos = loop.nanoTime();
        stream.read(this);
        stream.write(payload);
      });
      return roundTrip;
    }

    private void fail(ErrorCode code, String text) {
      roundTrip.completeExceptionally(new DefraException(code, text));
      stream.reset();
    }

    @Override
    public void data(Bytes bytes) {
      for (int i = 0; i < bytes.length(); i++) {
        if (matchedBytes == PAYLOAD_BYTES
            || bytes.unsignedAt(i) != payload.unsignedAt(matchedBytes++)) {
          fail(ErrorCode.PEER_FAULT, "ping response differs from the request");
          return;
        }
      }
      if (matchedBytes == PAYLOAD_BYTES) {
        roundTrip.complete(Duration.ofNanos(stream.connection().loop().nanoTime() - sentNanos));
        stream.closeWrite();
      }
    }

    @Override
    public void end() {
      fail(ErrorCode.STREAM_RESET, "the peer closed the stream before responding to a ping");
    }

    @Override
    public void failed(DefraException failure) {
      roundTrip.completeExceptionally(failure);
    }
  }
}
