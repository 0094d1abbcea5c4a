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

    void query(DnsMessage query) {
      receiver.received(AddressReach.PRIVATE, DnsWriter.encode(query));
    }

    @Override
    public void receive(Receiver next) {
      receiver = next;
    }

    @Override
    public void send(Bytes datagram) {
      DnsMessage message = DnsReader.decode(datagram);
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
      group.query(DnsMessage.query(PeerAnnouncement.SERVICE));
      hosts.network().schedule().runFor(Duration.ofMillis(50));
    }
    assertThat(group.announcements).hasSizeBetween(4, 6);
  }

  @Test
  void givenAQueryOfAPeerThatKnowsTheHost_whenReceived_thenTheHostIsSilent() {
    group.query(DnsMessage.query(PeerAnnouncement.SERVICE));
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    assertThat(group.announcements).hasSize(1);
    List<DnsRecord> known = group.announcements.get(0).answers();
    group.query(new DnsMessage(false, List.of(PeerAnnouncement.SERVICE), known, List.of()));
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    assertThat(group.announcements).hasSize(1);
  }
}
