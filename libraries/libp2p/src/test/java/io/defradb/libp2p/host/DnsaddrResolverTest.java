package io.defradb.libp2p.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.testing.TcpHosts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DnsaddrResolverTest {
  private final Map<String, List<String>> records = new ConcurrentHashMap<>();
  private DatagramSocket socket;
  private DnsaddrResolver resolver;

  @BeforeEach
  void start() throws IOException {
    socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    var server = new Thread(this::serve, "dns");
    server.setDaemon(true);
    server.start();
    resolver = new DnsaddrResolver(Runnable::run, "dns://127.0.0.1:" + socket.getLocalPort());
  }

  @AfterEach
  void stop() {
    socket.close();
  }

  private void serve() {
    try {
      while (true) {
        var packet = new DatagramPacket(new byte[512], 512);
        socket.receive(packet);
        byte[] answer = answer(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
        socket.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (SocketException closed) {
      // the test is over
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Answers a DNS query for TXT records (RFC 1035, section 4). */
  private byte[] answer(ByteBuffer question) throws IOException {
    short id = question.getShort();
    question.position(12);
    var name = new StringBuilder();
    for (int length = question.get(); length > 0; length = question.get()) {
      byte[] label = new byte[length];
      question.get(label);
      name.append(name.isEmpty() ? "" : ".").append(new String(label, StandardCharsets.UTF_8));
    }
    byte[] asked = new byte[question.position() + 4 - 12];
    question.position(12).get(asked);
    List<String> texts = records.getOrDefault(name.toString(), List.of());
    var out = new ByteArrayOutputStream();
    out.write(
        ByteBuffer.allocate(12)
            .putShort(id)
            .putShort((short) (texts.isEmpty() ? 0x8183 : 0x8180))
            .putShort((short) 1)
            .putShort((short) texts.size())
            .array());
    out.write(asked);
    for (String text : texts) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      out.write(
          ByteBuffer.allocate(13)
              .putShort((short) 0xc00c)
              .putShort((short) 16)
              .putShort((short) 1)
              .putInt(60)
              .putShort((short) (bytes.length + 1))
              .put((byte) bytes.length)
              .array());
      out.write(bytes);
    }
    return out.toByteArray();
  }

  private List<Multiaddr> resolve(String address) {
    return TcpHosts.await(resolver.resolve(Multiaddr.parse(address)));
  }

  @Test
  void givenANameThatLeadsToOthers_whenResolved_thenAllTheirAddressesAreFound() {
    records.put(
        "_dnsaddr.peers.test",
        List.of(
            "dnsaddr=/dnsaddr/one.test",
            "dnsaddr=/dnsaddr/peers.test",
            "dnsaddr=/ip4/192.0.2.7/udp/4001/quic-v1",
            "dnsaddr=/new-protocol/1",
            "v=spf1 -all"));
    records.put("_dnsaddr.one.test", List.of("dnsaddr=/ip4/192.0.2.1/tcp/4001"));
    assertThat(resolve("/dnsaddr/peers.test"))
        .extracting(Multiaddr::toString)
        .containsExactlyInAnyOrder("/ip4/192.0.2.1/tcp/4001", "/ip4/192.0.2.7/udp/4001/quic-v1");
  }

  @Test
  void givenANameWithoutRecords_whenResolved_thenItFails() {
    assertThatThrownBy(() -> resolve("/dnsaddr/nobody.test"))
        .hasRootCauseInstanceOf(DefraException.class)
        .hasMessageContaining("the name has no addresses");
  }

  @Test
  void givenAPeerThatIsNamedByADnsaddr_whenConnected_thenItIsDialledWhereTheRecordsSay() {
    try (var hosts = new TcpHosts()) {
      NetworkHost named = TcpHosts.listening(hosts.host("named"));
      NetworkHost other = TcpHosts.listening(hosts.host("other"));
      records.put(
          "_dnsaddr.peers.test",
          List.of(
              "dnsaddr=" + other.id().in(other.addresses().get(0)),
              "dnsaddr=" + named.id().in(named.addresses().get(0))));
      NetworkHost dialler = hosts.host("dialler");
      dialler.resolveBy(resolver);
      PeerAddresses target = PeerAddresses.parse("/dnsaddr/peers.test/p2p/" + named.id());
      Connection connection = TcpHosts.await(dialler.connect(target));
      assertThat(connection.remotePeer()).isEqualTo(named.id());
      assertThat(other.connections()).isEmpty();
    }
  }
}
