package io.defradb.libp2p.protocol.autonat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.RateLimiter;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protobuf.ProtobufReader;
import io.defradb.libp2p.protocol.autonat.CheckMessage.DialStatus;
import io.defradb.libp2p.protocol.autonat.CheckMessage.Status;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * The client of libp2p's AutoNAT v2: requests that a peer dial one address of this host, to test
 * whether that address is publicly reachable. A success counts only if the peer has sent a random
 * nonce over the new connection. Thread-safe.
 */
final class AddressCheckClient implements DialBackClient {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final Duration DIAL_BACK_LIMIT = Duration.ofSeconds(5);

  /** Data that this host sends at most, so that a peer dials another IP. */
  private static final int DATA_BYTES_MAX = 100_000;

  /** Requests within a minute for which this host sends data. Any peer can cause some. */
  private static final int DATA_REQUESTS_MAX = 8;

  private final NetworkHost host;
  private final RandomGenerator random;
  private final RateLimiter<PeerId> dataRequests;

  /** The local addresses at which the numbers of running requests have arrived. */
  private final Map<Long, CompletableFuture<Multiaddr>> dialled = new ConcurrentHashMap<>();

  private AddressCheckClient(NetworkHost host, RandomGenerator random) {
    this.host = host;
    this.random = random;
    this.dataRequests =
        RateLimiter.ofMinute(DATA_REQUESTS_MAX, DATA_REQUESTS_MAX, host.loop().nanoTime());
  }

  /**
   * Creates a client and accepts the connections that peers open for it.
   *
   * @param random must not be predictable
   */
  static AddressCheckClient serve(NetworkHost host, RandomGenerator random) {
    var client = new AddressCheckClient(host, random);
    host.handle(List.of(AddressCheckService.DIAL_BACK_PROTOCOL), client::dialledBack);
    return client;
  }

  @Override
  public String protocol() {
    return AddressCheckService.PROTOCOL;
  }

  private void dialledBack(Stream stream) {
    if (stream.connection().isOutbound() || stream.connection().remoteAddress().isRelayed()) {
      stream.reset(); // does not show that the peer can dial this host
      return;
    }
    SingleMessageReader.read(stream, DIAL_BACK_LIMIT, AddressCheckClient::nonce)
        .whenComplete((nonce, failure) -> {
          CompletableFuture<Multiaddr> request = nonce == null ? null : dialled.get(nonce);
          if (request == null) {
            stream.reset();
            return;
          }
          request.complete(stream.connection().localAddress());
          stream.write(MessageReader.frame(Bytes.EMPTY)); // status 0 is OK
          stream.closeWrite();
          stream.connection().loop().schedule(DIAL_BACK_LIMIT, stream::reset);
        });
  }

  private static long nonce(Bytes message) {
    var in = new ProtobufReader(message);
    while (in.next()) {
      if (in.field() == 1) {
        return in.fixed64();
      }
    }
    return 0;
  }

  @Override
  public CompletionStage<Map<Multiaddr, Boolean>> check(
      Connection server, List<Multiaddr> addresses) {
    long nonce = random.nextLong();
    var arrived = new CompletableFuture<Multiaddr>();
    dialled.put(nonce, arrived);
    List<Bytes> encoded = addresses.stream().map(Multiaddr::toBytes).toList();
    return server
        .open(List.of(protocol()))
        .thenCompose(stream -> {
          var exchange = new Exchange(stream, addresses.size());
          stream.execute(() -> exchange.begin(new CheckMessage.Request(encoded, nonce)));
          return exchange.response;
        })
        .thenCompose(response -> result(response, addresses, arrived))
        .whenComplete((result, failure) -> dialled.remove(nonce));
  }

  private CompletionStage<Map<Multiaddr, Boolean>> result(
      CheckMessage.Response response,
      List<Multiaddr> addresses,
      CompletableFuture<Multiaddr> arrived) {
    if (response.status() != Status.OK) {
      return CompletableFuture.completedStage(Map.of());
    }
    Multiaddr address = addresses.get(response.index());
    if (response.dialStatus() == DialStatus.DIAL_ERROR) {
      return CompletableFuture.completedStage(Map.of(address, false));
    }
    return TimeLimit.of(host.loop(), DIAL_BACK_LIMIT, arrived, late -> {})
        .handle((local, failure) ->
            local != null && isOfSameTransport(local, address) ? Map.of(address, true) : Map.of());
  }

  /** Returns whether both addresses are of TCP, or both of UDP. The IPs differ behind a router. */
  static boolean isOfSameTransport(Multiaddr one, Multiaddr other) {
    return one.parts().size() > 1 && other.parts().size() > 1
        ? one.parts().get(1).protocol() == other.parts().get(1).protocol()
        : one.parts().size() == other.parts().size();
  }

  /** One request and its response. Used on the connection's event loop only. */
  private final class Exchange extends MessageReader {
    private final Stream stream;
    private final int addressCount;
    private final CompletableFuture<CheckMessage.Response> response = new CompletableFuture<>();
    private boolean hasSentData;

    Exchange(Stream stream, int addressCount) {
      super(stream, CheckMessage.BYTES_MAX);
      this.stream = stream;
      this.addressCount = addressCount;
    }

    void begin(CheckMessage.Request request) {
      EventLoop.Timer timer =
          stream
              .connection()
              .loop()
              .schedule(
                  LIMIT, () -> fail(ErrorCode.PEER_TIMEOUT, "the peer did not check in time"));
      var _ = response.whenComplete((message, failure) -> timer.cancel());
      stream.read(this);
      stream.write(MessageReader.frame(request.encode()));
    }

    private void fail(ErrorCode code, String text) {
      stream.reset();
      failed(new DefraException(code, text));
    }

    @Override
    protected void message(Bytes bytes) {
      if (response.isDone()) {
        return;
      }
      CheckMessage message = CheckMessage.decode(bytes);
      if (message instanceof CheckMessage.Response result && result.index() < addressCount) {
        response.complete(result);
        stream.closeWrite();
        stream.connection().loop().schedule(DIAL_BACK_LIMIT, stream::reset);
      } else if (message instanceof CheckMessage.DataRequest wanted
          && wanted.index() < addressCount
          && wanted.count() >= 0
          && wanted.count() <= DATA_BYTES_MAX
          && !hasSentData) {
        hasSentData = true;
        sendData((int) wanted.count());
      } else {
        fail(ErrorCode.PEER_FAULT, "unexpected AutoNAT message");
      }
    }

    private void sendData(int count) {
      if (!dataRequests.tryAcquire(stream.remotePeer(), host.loop().nanoTime())) {
        fail(ErrorCode.BUSY, "too many address checks that cost data");
        return;
      }
      for (int left = count; left > 0; left -= CheckMessage.DATA_BYTES_MAX) {
        Bytes part = Bytes.wrap(new byte[Math.min(left, CheckMessage.DATA_BYTES_MAX)]);
        stream.write(MessageReader.frame(new CheckMessage.Data(part).encode()));
      }
    }

    @Override
    public void end() {
      failed(new DefraException(ErrorCode.PEER_CLOSED, "the peer ended the stream"));
    }

    @Override
    public void failed(DefraException failure) {
      response.completeExceptionally(failure);
    }
  }
}
