package io.defradb.node.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.engine.DaemonThreads;
import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.kad.KadSettings;
import io.defradb.libp2p.protocol.kad.Kademlia;
import io.defradb.multiformats.Cid;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Stores providers at the reference, given as {@code -Dreference=<path>}. */
@Timeout(200)
@Tag("slow")
class ReferenceProvidersTest {
  @TempDir Path root;

  /** A member of the DHT with a real socket. */
  private static final class Member implements AutoCloseable {
    private final TcpHost tcp;
    private final Kademlia kademlia;

    Member() {
      var random = new SecureRandom();
      PrivateKey key = PrivateKey.generate(KeyType.ED25519, random);
      this.tcp = new TcpHost(key, random, InstantSource.system(), 1, DaemonThreads::new);
      Identify.serve(tcp.host(), key, "test", InstantSource.system());
      this.kademlia = new Kademlia(tcp.host(), List.of(KadSettings.lan()), random);
      tcp.host().bind(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0")));
    }

    Host host() {
      return tcp.host();
    }

    @Override
    public void close() {
      kademlia.close();
      tcp.close();
    }
  }

  private static <T> T get(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
  }

  @Test
  void givenAProviderStoredAtTheReference_whenSearched_thenItIsFound() throws Exception {
    try (var fleet = new MixedFleet(root);
        var provider = new Member();
        var reader = new Member()) {
      PeerAddresses reference = PeerAddresses.parse(fleet.reference().address());
      Cid cid = Cid.of(Cid.DAG_CBOR, new byte[] {1, 2, 3});
      get(provider.host().connect(reference));
      await().atMost(MixedFleet.PATIENCE).until(() -> get(provider.kademlia.provide(cid)) == 1);
      get(reader.host().connect(reference));
      await()
          .atMost(MixedFleet.PATIENCE)
          .untilAsserted(() ->
              assertThat(get(reader.kademlia.providers(cid, 5)))
                  .extracting(PeerAddresses::id)
                  .containsExactly(provider.host().id()));
    }
  }
}
