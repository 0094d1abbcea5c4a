package io.defradb.libp2p.protocol.mdns;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.AddressOrigin;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.MulticastGroup;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** How often a host announces itself, with simulated time. */
class AnnouncementRateTest {
  private final MemoryHosts hosts = new MemoryHosts(1);
  private final Group group = new Group();

  AnnouncementRateTest() {
    NetworkHost host = hosts.host("one");
    host.announce(AddressOrigin.OBSERVED, List.of(Multiaddr.parse("/ip4/10.0.0.1/tcp/9171")));
    MdnsDiscovery.start(host, group, new Random(1));
    hosts.network().schedule().runFor(Duration.ofSeconds(10));
    group.announcements.clear();
  }

  /** Records what the host announces and lets the test send queries. */
  private static final class Group implements MulticastGroup {
    private final List<DnsMessage> announcements = new ArrayList<>();
    private Receiver receiver = (sender, datagram) -> {};

    void query(Bytes query) {
      receiver.received(AddressReach.PRIVATE, query);
    }

    @Override
    public void receive(Receiver next) {
      receiver = next;
    }

    @Override
    public void send(Bytes datagram) {
      DnsMessage message = DnsMessage.decode(datagram).orElseThrow();
      if (message.isResponse()) {
        announcements.add(message);
      }
    }

    @Override
    public void close() {}
  }

  @Test
  void givenManyQueries_whenReceived_thenTheHostAnnouncesItselfAtMostOnceASecond() {
    for (int i = 0; i < 100; i++) {
      group.query(DnsMessage.query());
      hosts.network().schedule().runFor(Duration.ofMillis(50));
    }
    assertThat(group.announcements).hasSizeBetween(4, 6);
  }

  @Test
  void givenAQueryOfAPeerThatKnowsTheHost_whenReceived_thenTheHostIsSilent() {
    group.query(DnsMessage.query());
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    assertThat(group.announcements).hasSize(1);
    String name = group.announcements.getFirst().instances().getFirst();
    // The header, the question, and a known answer whose names refer to the question.
    group.query(
        Bytes.hex(
            "000000000001000100000000"
                + "045f703270045f756470056c6f63616c00000c0001"
                + "c00c000c000100000078002b28"
                + HexFormat.of().formatHex(Bytes.utf8(name).unsafeArray())
                + "c00c"));
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    assertThat(group.announcements).hasSize(1);
  }
}
