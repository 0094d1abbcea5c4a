package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.GoPeer;
import io.defradb.libp2p.testing.JsPeer;
import io.defradb.libp2p.testing.PeerProcess;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Circuit relay v2 with go-libp2p and js-libp2p, each as the relay and as its user. */
@Tag("long")
class RelayInteropTest {
  private static final String ECHO = "/echo/1.0.0";
  private static final String LISTEN = "/ip4/127.0.0.1/tcp/0";
  private static final String LISTEN_QUIC = "/ip4/127.0.0.1/udp/0/quic-v1";
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private static Libp2pBuilder peer() {
    return Libp2p.builder().noHolePunching().handle(ECHO, Echo::serve);
  }

  /** Connects two own peers through a foreign relay. */
  private static void connectThrough(String relay) throws Exception {
    try (Libp2p hidden = peer().relay(relay).start();
        Libp2p caller = peer().start()) {
      await().atMost(PATIENCE).until(() -> !hidden.addresses().isEmpty());
      String address = hidden.addresses().get(0);
      assertThat(address).isEqualTo(relay + "/p2p-circuit/p2p/" + hidden.id());
      echo(caller, address);
      assertThat(caller.host().connections()).anyMatch(open -> open.isLimited());
    }
  }

  private static void echo(Libp2p caller, String address) throws Exception {
    Stream stream = caller.open(address, ECHO).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    stream.write(Bytes.utf8("hello"));
    stream.closeWrite();
    assertThat(stream.readToEnd(10, PATIENCE).get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .isEqualTo(Bytes.utf8("hello"));
  }

  @ParameterizedTest
  @EnumSource
  void givenGoAsRelay_whenOwnPeersConnectThroughIt_thenStreamsWork(GoPeer version)
      throws Exception {
    try (PeerProcess relay = version.start()) {
      connectThrough(relay.call("addresses").split(" ")[0]);
    }
  }

  @ParameterizedTest
  @EnumSource
  void givenGoAsRelayOverQuic_whenOwnPeersConnectThroughIt_thenStreamsWork(GoPeer version)
      throws Exception {
    try (PeerProcess relay = version.start(LISTEN_QUIC)) {
      connectThrough(relay.call("addresses").split(" ")[0]);
    }
  }

  @Test
  void givenAnOwnRelayOverQuic_whenOwnPeersConnectThroughIt_thenStreamsWork() throws Exception {
    try (Libp2p relay = peer().listen(LISTEN_QUIC).relayService().start()) {
      connectThrough(relay.addresses().get(0));
    }
  }

  @Test
  void givenJsAsRelay_whenOwnPeersConnectThroughIt_thenStreamsWork() throws Exception {
    try (JsPeer relay = JsPeer.start()) {
      connectThrough(relay.addresses().addresses().get(0) + "/p2p/" + relay.id());
    }
  }

  @ParameterizedTest
  @EnumSource
  void givenAnOwnRelay_whenGoReservesOrDials_thenItIsReachedAndReachesOthers(GoPeer version)
      throws Exception {
    try (Libp2p relay = peer().listen(LISTEN).relayService().start();
        Libp2p hidden = peer().relay(relay.addresses().get(0)).start();
        Libp2p caller = peer().start();
        PeerProcess go = version.start()) {
      String circuit = relay.addresses().get(0) + "/p2p-circuit/p2p/";
      assertThat(go.call("reserve " + relay.addresses().get(0))).startsWith("reserved");
      echo(caller, circuit + go.id());
      await().atMost(PATIENCE).until(() -> !hidden.addresses().isEmpty());
      assertThat(go.call("connect " + circuit + hidden.id())).contains("relayed");
      assertThat(go.call("echo " + hidden.id())).isEqualTo("hello");
    }
  }

  @Test
  void givenAnOwnRelay_whenJsReservesOrDials_thenItIsReachedAndReachesOthers() throws Exception {
    try (Libp2p relay = peer().listen(LISTEN).relayService().start();
        Libp2p hidden = peer().relay(relay.addresses().get(0)).start();
        Libp2p caller = peer().start();
        JsPeer js = JsPeer.start()) {
      String circuit = relay.addresses().get(0) + "/p2p-circuit/p2p/";
      js.call("reserve", Map.of("address", relay.addresses().get(0)));
      echo(caller, circuit + js.id());
      dialFromJs(js, circuit, hidden);
    }
  }

  private static void dialFromJs(JsPeer js, String circuit, Libp2p hidden) throws IOException {
    await().atMost(PATIENCE).until(() -> !hidden.addresses().isEmpty());
    js.call("dial", Map.of("address", circuit + hidden.id()));
    Map<String, Object> wanted = Map.of("peer", hidden.id().toString(), "bytes", 1000);
    assertThat(js.call("echo", wanted)).hasToString("{\"count\":1000}");
  }
}
