package io.defradb.replication.protocol.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BlockRequestTrackerTest {
  private final MemoryHosts hosts = new MemoryHosts(5);
  private final Host host = hosts.host("a");
  private final PeerId peer = hosts.host("b").id();
  private final PeerId other = hosts.host("c").id();
  private final Cid first = cid("first");
  private final Cid second = cid("second");
  private final BlockRequestTracker tracker = new BlockRequestTracker(host.loop());
  private final BlockSource source =
      tracker.watching((requester, cids, bytesMax) ->
          CompletableFuture.completedFuture(
              cids.stream().map(cid -> Optional.<Bytes>empty()).toList()));

  private static Cid cid(String text) {
    return Cid.of(Cid.DAG_CBOR, text.getBytes(StandardCharsets.UTF_8));
  }

  private void sendRequest(PeerId requester, Cid cid) {
    source.read(requester, List.of(cid), 100);
    hosts.network().schedule().runUntil(() -> false, Duration.ofSeconds(1));
  }

  @Test
  void givenAPeerThatRequestedAll_whenAnswered_thenTheWatchEnds() {
    CompletableFuture<Void> watch = tracker.watch(peer, List.of(first, second));
    sendRequest(peer, second);
    sendRequest(peer, second);
    assertThat(watch).isNotDone();
    sendRequest(peer, first);
    assertThat(watch).isCompleted();
  }

  @Test
  void givenAPeerThatRequestedBefore_whenWatched_thenTheWatchEnds() {
    sendRequest(peer, first);
    CompletableFuture<Void> watch = tracker.watch(peer, List.of(first, second));
    sendRequest(peer, second);
    assertThat(watch).isCompleted();
  }

  @Test
  void givenTwoWatchesOfOneBlock_whenThePeerAsks_thenBothEnd() {
    CompletableFuture<Void> watch = tracker.watch(peer, List.of(first));
    CompletableFuture<Void> later = tracker.watch(peer, List.of(first, second));
    sendRequest(peer, first);
    assertThat(watch).isCompleted();
    assertThat(later).isNotDone();
    sendRequest(peer, second);
    assertThat(later).isCompleted();
  }

  @Test
  void givenAnotherPeer_whenItAsks_thenTheWatchContinues() {
    CompletableFuture<Void> watch = tracker.watch(peer, List.of(first));
    sendRequest(other, first);
    assertThat(watch).isNotDone();
  }
}
