package io.defradb.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.libp2p.transport.memory.Schedule;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** No address responds, so that each attempt lasts until the test ends it. */
class PeerDialTest {
  private static final Multiaddr GOOD = MemoryNetwork.address("good");

  private final Schedule schedule = new Schedule();
  private final Map<Multiaddr, CompletableFuture<HostConnection>> attempts = new LinkedHashMap<>();

  private PeerDial dial(List<Multiaddr> addresses) {
    return dial(addresses, HostSettings.DEFAULT);
  }

  private PeerDial dial(List<Multiaddr> addresses, HostSettings settings) {
    return new PeerDial(
        PeerId.of(MemoryHosts.key("peer").publicKey()),
        addresses,
        schedule,
        settings,
        new FailedDials(),
        (address, limit) -> attempts.computeIfAbsent(address, any -> new CompletableFuture<>()),
        address -> CompletableFuture.completedStage(List.of()));
  }

  private static List<Multiaddr> stale(int count) {
    return IntStream.range(0, count).mapToObj(i -> MemoryNetwork.address("stale " + i)).toList();
  }

  @Test
  void givenAPeerThatIsBeingDialled_whenAnotherAddressComes_thenItIsTriedAtOnce() {
    List<Multiaddr> stale = stale(1);
    PeerDial dial = dial(stale);
    assertThat(dial.start()).isNotDone();
    dial.add(List.of(stale.get(0), GOOD));
    assertThat(attempts.keySet()).containsExactly(stale.get(0), GOOD);
  }

  @Test
  void givenTcpAndQuic_whenDialled_thenQuicIsFirstAcrossTheInternetOnly() {
    Multiaddr nearTcp = Multiaddr.parse("/ip4/10.0.0.1/tcp/1");
    Multiaddr nearQuic = Multiaddr.parse("/ip4/10.0.0.1/udp/1/quic-v1");
    Multiaddr farTcp = Multiaddr.parse("/ip4/1.2.3.4/tcp/1");
    Multiaddr farQuic = Multiaddr.parse("/ip4/1.2.3.4/udp/1/quic-v1");
    assertThat(dial(List.of(farTcp, farQuic, nearQuic, nearTcp)).start()).isNotDone();
    schedule.runFor(Duration.ofSeconds(10));
    assertThat(attempts.keySet()).containsExactly(nearTcp, nearQuic, farQuic, farTcp);
  }

  @Test
  void givenTcpAndQuic_whenDialledForHolePunching_thenQuicHasALead() {
    Multiaddr tcp = Multiaddr.parse("/ip4/1.2.3.4/tcp/1");
    Multiaddr quic = Multiaddr.parse("/ip4/1.2.3.4/udp/1/quic-v1");
    PeerDial dial = dial(List.of(tcp, quic), HostSettings.DEFAULT.forHolePunching());
    assertThat(dial.start()).isNotDone();
    schedule.runFor(Duration.ofMillis(200));
    assertThat(attempts.keySet()).containsExactly(quic);
    schedule.runFor(Duration.ofMillis(100));
    assertThat(attempts.keySet()).containsExactly(quic, tcp);
  }

  @Test
  void givenAsManyAttemptsAsMayBe_whenAnotherAddressComes_thenItIsTheNext() {
    int max = HostSettings.DEFAULT.dialsOfPeerMax();
    List<Multiaddr> stale = stale(max + 2);
    PeerDial dial = dial(stale);
    assertThat(dial.start()).isNotDone();
    schedule.runFor(Duration.ofSeconds(10));
    dial.add(List.of(GOOD));
    assertThat(attempts).hasSize(max).doesNotContainKey(GOOD);

    attempts
        .get(stale.get(0))
        .completeExceptionally(new DefraException(ErrorCode.PEER_UNREACHABLE, "refused"));
    schedule.runFor(Duration.ZERO);
    assertThat(attempts).hasSize(max + 1).containsKey(GOOD);
  }
}
