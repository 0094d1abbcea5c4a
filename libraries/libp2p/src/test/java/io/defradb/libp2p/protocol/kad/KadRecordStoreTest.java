package io.defradb.libp2p.protocol.kad;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class KadRecordStoreTest {
  private static final PeerId PEER = PeerId.of(MemoryHosts.key("provider").publicKey());

  private final KadRecordStore records = new KadRecordStore();

  private static PeerAddresses at(int port) {
    return new PeerAddresses(PEER, List.of(Multiaddr.parse("/ip4/10.0.0.1/tcp/" + port)));
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key" + number);
  }

  @Test
  void givenAFullStore_whenAKeyWasAnnouncedAgain_thenAnOlderOneIsEvicted() {
    for (int i = 0; i < KadRecordStore.KEYS_MAX; i++) {
      records.provide(key(i), at(1), 0);
    }
    records.provide(key(0), at(1), 0);
    records.provide(key(KadRecordStore.KEYS_MAX), at(1), 0);
    assertThat(records.providers(key(0), 0)).containsExactly(at(1));
    assertThat(records.providers(key(1), 0)).isEmpty();
  }

  @Test
  void givenAProviderWithAnotherAddress_thenItIsReturnedForAllKeys() {
    records.provide(key(1), at(1), 0);
    records.provide(key(2), at(2), 0);
    assertThat(records.providers(key(1), 0)).containsExactly(at(2));
  }

  @Test
  void givenAnExpiredProvider_thenItIsNotReturned() {
    records.provide(key(1), at(1), 0);
    assertThat(records.providers(key(1), Kademlia.PROVIDER_TTL.toNanos())).isEmpty();
  }
}
