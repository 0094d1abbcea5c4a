package io.defradb.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.security.tls.TlsSecurity;
import io.defradb.libp2p.testing.Echo;
import io.defradb.libp2p.testing.TcpHosts;
import io.defradb.multiformats.Bytes;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class Libp2pTest {
  private static final String LOOPBACK = "/ip4/127.0.0.1/tcp/0";
  private static final String ECHO = "/echo/1.0.0";
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private static Libp2p echoServer() {
    return Libp2p.builder().listen(LOOPBACK).handle(ECHO, Echo::serve).start();
  }

  private static <T> T result(CompletableFuture<T> future) throws Exception {
    return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  private static void assertFails(CompletableFuture<?> future, ErrorCode code) {
    assertThatThrownBy(() -> result(future))
        .isInstanceOf(ExecutionException.class)
        .cause()
        .isInstanceOfSatisfying(
            DefraException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  @Test
  void givenAStoredKey_whenStartedAgain_thenThePeerIdIsTheSame() {
    byte[] key = Libp2p.newKey();
    try (Libp2p first = Libp2p.builder().key(key).start();
        Libp2p second = Libp2p.builder().key(key).start();
        Libp2p other = Libp2p.builder().start()) {
      assertThat(second.id()).isEqualTo(first.id()).isNotEqualTo(other.id());
    }
  }

  @Test
  void givenTheAddressOfAPeer_whenDialledWithAndWithoutItsId_thenItIsTheSamePeer()
      throws Exception {
    try (Libp2p server = echoServer();
        Libp2p client = Libp2p.builder().start()) {
      String address = server.addresses().get(0);
      Connection named = result(client.connect(address));
      Connection unnamed = result(client.connect(address.substring(0, address.indexOf("/p2p"))));
      assertThat(named.remotePeer()).isEqualTo(server.id());
      assertThat(unnamed.remotePeer()).isEqualTo(server.id());
      assertThat(result(client.ping(address))).isPositive();
    }
  }

  @Test
  void givenTheIdOfAnotherPeer_whenDialled_thenThePeerIsRefused() throws Exception {
    try (Libp2p server = echoServer();
        Libp2p client = Libp2p.builder().start()) {
      String address = server.addresses().get(0).replaceAll("/p2p/.*", "/p2p/" + client.id());
      try (Libp2p third = Libp2p.builder().start()) {
        assertFails(third.connect(address), ErrorCode.PEER_UNREACHABLE);
      }
    }
  }

  @Test
  void givenAConnectedPeer_whenAStreamIsOpenedByItsIdAlone_thenItReachesThePeer() throws Exception {
    try (Libp2p server = echoServer();
        Libp2p client = Libp2p.builder().dht().start()) {
      result(client.connect(server.addresses().get(0)));
      Stream stream = result(client.open("/p2p/" + server.id(), ECHO));
      stream.write(Bytes.utf8("hello")).thenRun(stream::closeWrite);
      assertThat(result(stream.readToEnd(5, PATIENCE))).isEqualTo(Bytes.utf8("hello"));
    }
  }

  @Test
  void givenMoreBytesThanAllowed_whenReadToTheEnd_thenTheStreamIsReset() throws Exception {
    try (Libp2p server = echoServer();
        Libp2p client = Libp2p.builder().start()) {
      Stream stream = result(client.open(server.addresses().get(0), ECHO));
      stream.write(Bytes.utf8("hello")).thenRun(stream::closeWrite);
      assertFails(stream.readToEnd(4, PATIENCE), ErrorCode.TOO_LARGE);
    }
  }

  @Test
  void givenAPeerThatNeverEnds_whenReadToTheEnd_thenItFailsAfterTheLimit() throws Exception {
    try (Libp2p server = echoServer();
        Libp2p client = Libp2p.builder().start()) {
      Stream stream = result(client.open(server.addresses().get(0), ECHO));
      assertFails(stream.readToEnd(5, Duration.ofMillis(50)), ErrorCode.PEER_TIMEOUT);
    }
  }

  @Test
  void givenAPeerWithTlsOnly_whenItDials_thenItConnectsOnceTlsIsReady() {
    try (Libp2p server = echoServer();
        var hosts = new TcpHosts()) {
      Host client =
          hosts.host(
              "tls",
              key -> {
                var tls = new TlsSecurity(key, new SecureRandom(), InstantSource.system());
                return List.of(tls);
              });
      PeerAddresses address = PeerAddresses.parse(server.addresses().get(0));
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(() -> result(client.connect(address).toCompletableFuture()).isOpen());
    }
  }

  @Test
  void givenAProtocolThatThePeerLacks_whenOpened_thenItFails() throws Exception {
    try (Libp2p server = echoServer();
        Libp2p client = Libp2p.builder().start()) {
      assertFails(
          client.open(server.addresses().get(0), "/other/1.0.0"), ErrorCode.PROTOCOL_NOT_SPOKEN);
    }
  }

  @Test
  void givenAClosedPeer_whenItDials_thenItFails() {
    Libp2p client = Libp2p.builder().start();
    client.close();
    assertFails(client.connect(LOOPBACK), ErrorCode.PEER_UNREACHABLE);
  }
}
