package io.defradb.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.crypto.PrivateKey;
import io.defradb.libp2p.muxer.yamux.Yamux;
import io.defradb.libp2p.muxer.yamux.YamuxSettings;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.Bitswap;
import io.defradb.libp2p.protocol.bitswap.BitswapSettings;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.libp2p.security.noise.NoiseSecurity;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.testing.Received;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Hosts with Noise, whose records can only be read whole, on a link of 16 kbit/s. */
@SuppressWarnings("FutureReturnValueIgnored") // the other side sees a failure
class SlowLinkTest {
  private static final String PROTOCOL = "/test/1.0.0";
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int BYTES = 600_000;

  private final MemoryNetwork network = new MemoryNetwork(new Random(1));
  private final NetworkHost client = host("client");
  private final NetworkHost server = host("server");

  private NetworkHost host(String name) {
    PrivateKey key = MemoryHosts.key(name);
    var host =
        new NetworkHost(
            PeerId.of(key.publicKey()),
            network.schedule(),
            List.of(network.transport(name)),
            List.of(new NoiseSecurity(key, new SecureRandom())),
            new Yamux(YamuxSettings.DEFAULT),
            HostSettings.DEFAULT);
    host.bind(List.of(MemoryNetwork.address(name)));
    return host;
  }

  private <T> T await(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    assertThat(network.schedule().runUntil(future::isDone, Duration.ofHours(1))).isTrue();
    return future.join();
  }

  private Stream open(StreamHandler handler) {
    network.limitRate(2000);
    server.handle(List.of(PROTOCOL), handler);
    return await(await(client.connect(MemoryHosts.addresses(server))).open(List.of(PROTOCOL)));
  }

  private Duration now() {
    return Duration.ofNanos(network.schedule().nanoTime());
  }

  private void sendEachSecond(Stream stream, int bytes) {
    stream.write(Bytes.wrap(new byte[bytes]));
    server.loop().schedule(Duration.ofSeconds(1), () -> sendEachSecond(stream, bytes));
  }

  @Test
  void givenARequestThatTakesMinutes_whenItsResponseIsAwaited_thenNeitherSideGivesUp() {
    Stream stream =
        open(served ->
            served
                .readToEnd(BYTES, LIMIT)
                .thenAccept(request -> {
                  served.write(Bytes.utf8("got " + request.length()));
                  served.closeWrite();
                }));
    stream.write(Bytes.wrap(new byte[BYTES]));
    stream.closeWrite();

    assertThat(await(stream.readToEnd(100, LIMIT)).toUtf8()).isEqualTo("got " + BYTES);
    assertThat(now()).isGreaterThan(Duration.ofMinutes(5));
    assertThat(network.sentBytes("client")).isLessThan(BYTES * 103L / 100);
  }

  @Test
  void givenATransfer_whenTheLinkDies_thenTheConnectionEnds() {
    Stream stream = open(served -> served.read(new Received()));
    stream.write(Bytes.wrap(new byte[BYTES]));
    network.schedule().runFor(Duration.ofMinutes(1));
    assertThat(stream.connection().isOpen()).isTrue();

    network.part("client", "server");
    network.schedule().runFor(Duration.ofMinutes(3)); // the bytes under way still arrive
    assertThat(stream.connection().isOpen()).isFalse();
  }

  @Test
  void givenAPeerThatTrickles_whenItsResponseIsAwaited_thenTheTimeoutExpires() {
    Stream stream = open(served -> sendEachSecond(served, 10));
    assertThatThrownBy(() -> await(stream.readToEnd(BYTES, LIMIT))).hasMessageContaining("in time");
    assertThat(now()).isLessThan(LIMIT.multipliedBy(3));
  }

  @Test
  void givenAPeerThatKeepsTheLinkBusy_whenItsResponseNeverEnds_thenTheWaitIsBounded() {
    Stream stream = open(served -> sendEachSecond(served, 500));
    assertThatThrownBy(() -> await(stream.readToEnd(4 << 20, LIMIT)))
        .hasMessageContaining("in time");
    assertThat(now()).isLessThan(ProgressTimeout.EXTENSION_MAX.plusMinutes(1));
  }

  @Test
  void givenALargeBlock_whenFetchedByBitswap_thenItIsSentOnce() {
    network.limitRate(2000);
    Bytes block = Bytes.wrap(new byte[BYTES]);
    BlockSource source =
        (peer, cids, max) -> CompletableFuture.completedFuture(List.of(Optional.of(block)));
    try (var fetching = new Bitswap(client, source, BitswapSettings.DEFAULT);
        var serving = new Bitswap(server, source, BitswapSettings.DEFAULT)) {
      await(client.connect(MemoryHosts.addresses(server)));
      Cid cid = Cid.of(Cid.DAG_CBOR, block.unsafeArray());

      assertThat(await(fetching.session(List.of(server.id())).fetch(cid, LIMIT))).isEqualTo(block);
      network.schedule().runFor(Duration.ofMinutes(10));
      assertThat(network.sentBytes("server")).isLessThan(BYTES * 103L / 100);
    }
  }
}
