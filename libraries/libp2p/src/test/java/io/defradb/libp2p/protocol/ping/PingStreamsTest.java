package io.defradb.libp2p.protocol.ping;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.testing.MemoryHosts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class PingStreamsTest {
  @Test
  void givenSeveralPingsOfOnePeer_whenSentAtOnce_thenEachHasAStreamAfterTheOther() {
    var hosts = new MemoryHosts(3);
    NetworkHost one = hosts.host("one");
    NetworkHost two = hosts.host("two");
    List<Stream> opened = new ArrayList<>();
    two.handle(List.of(Ping.PROTOCOL), opened::add); // does not respond
    hosts.await(one.connect(MemoryHosts.addresses(two)));
    var ping = new Ping(one, new Random(1));
    List<CompletionStage<Duration>> pings = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      pings.add(ping.ping(two.id()));
    }
    hosts.network().schedule().runFor(Duration.ofSeconds(5));
    assertThat(opened).hasSize(1);
    opened.get(0).reset();
    hosts.network().schedule().runFor(Duration.ofSeconds(1));
    assertThat(pings.get(0).toCompletableFuture()).isCompletedExceptionally();
    assertThat(opened).hasSize(2);

    Ping.serve(two);
    opened.get(1).reset();
    assertThat(hosts.await(pings.get(2))).isPositive();
  }
}
