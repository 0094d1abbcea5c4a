package io.defradb.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.Libp2p;
import io.defradb.libp2p.peer.PeerAddresses;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DirectDialTest {
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";

  @Test
  void givenADialBeforePunching_whenTheHostPunches_thenItsListenPortIsStillFree() throws Exception {
    try (Libp2p called = Libp2p.builder().listen(LOOPBACK).start();
        Libp2p caller = Libp2p.builder().listen(LOOPBACK).start()) {
      var host = (NetworkHost) called.host();
      var target = new PeerAddresses(caller.id(), caller.host().addresses());

      Connection first =
          host.connectBeforePunching(target).toCompletableFuture().get(1, TimeUnit.MINUTES);
      Connection punched =
          host.connectDirectly(target, false).toCompletableFuture().get(1, TimeUnit.MINUTES);

      assertThat(first.localAddress()).isNotIn(host.listenAddresses());
      assertThat(punched.localAddress()).isIn(host.listenAddresses());
    }
  }
}
