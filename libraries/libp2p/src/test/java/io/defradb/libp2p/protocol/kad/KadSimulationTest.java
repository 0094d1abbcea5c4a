package io.defradb.libp2p.protocol.kad;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.testing.Seeds;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Simulates nodes in one process, with one seeded schedule. */
@Tag("long")
class KadSimulationTest {
  private static final KadSettings EVERYWHERE = KadSettings.lan().withUsable(address -> true);

  private static final class Node {
    private final NetworkHost host;
    private final Kademlia kademlia;

    Node(MemoryHosts hosts, String name, KadSettings settings) {
      this.host = hosts.host(name);
      this.kademlia = new Kademlia(host, List.of(settings), new Random(name.hashCode()));
      host.route(kademlia);
      Identify.serve(host, MemoryHosts.key(name), "test", InstantSource.fixed(Instant.EPOCH));
      Ping.serve(host);
    }

    void connect(MemoryHosts hosts, Node other) {
      hosts.await(host.connect(MemoryHosts.addresses(other.host)));
    }
  }

  @ParameterizedTest
  @Seeds(count = 3)
  void givenAllConnectedToOne_whenAPeerIsLookedFor_thenItIsFoundAndReached(long seed) {
    var hosts = new MemoryHosts(seed);
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      nodes.add(new Node(hosts, "n" + i, EVERYWHERE));
    }
    for (Node node : nodes.subList(1, nodes.size())) {
      hosts.await(node.host.connect(MemoryHosts.addresses(nodes.get(0).host)));
    }
    hosts.network().schedule().runFor(Duration.ofSeconds(20));
    Node newcomer = new Node(hosts, "newcomer", EVERYWHERE);
    hosts.await(newcomer.host.connect(MemoryHosts.addresses(nodes.get(39).host)));
    hosts.network().schedule().runFor(Duration.ofMillis(200));
    for (int i = 1; i < 39; i += 6) {
      PeerId target = nodes.get(i).host.id();
      PeerAddresses found = hosts.await(newcomer.kademlia.find(target));
      assertThat(found.addresses()).isEqualTo(nodes.get(i).host.addresses());
      assertThat(hosts.await(newcomer.host.connect(found)).remotePeer()).isEqualTo(target);
    }
  }

  @ParameterizedTest
  @Seeds(count = 3)
  void givenAProvider_whenANewcomerSearchesForTheBlock_thenItFindsAndReachesIt(long seed) {
    var hosts = new MemoryHosts(seed);
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      nodes.add(new Node(hosts, "n" + i, EVERYWHERE));
    }
    for (Node node : nodes.subList(1, nodes.size())) {
      node.connect(hosts, nodes.get(0));
    }
    hosts.network().schedule().runFor(Duration.ofSeconds(20));
    Node provider = nodes.get(7);
    Cid cid = Cid.of(Cid.DAG_CBOR, new byte[] {(byte) seed});
    assertThat(hosts.await(provider.kademlia.provide(cid))).isEqualTo(EVERYWHERE.bucketMax());

    Node newcomer = new Node(hosts, "newcomer", EVERYWHERE);
    newcomer.connect(hosts, nodes.get(39));
    hosts.network().schedule().runFor(Duration.ofMillis(200));
    List<PeerAddresses> found = hosts.await(newcomer.kademlia.providers(cid, 5));
    assertThat(found).containsExactly(MemoryHosts.addresses(provider.host));
    Cid other = Cid.of(Cid.DAG_CBOR, new byte[] {(byte) ~seed});
    assertThat(hosts.await(newcomer.kademlia.providers(other, 5))).isEmpty();
  }

  @Test
  void givenSeveralProviders_whenAsMuchIsFoundAsWanted_thenTheSearchEnds() {
    var hosts = new MemoryHosts(10);
    Node server = new Node(hosts, "server", EVERYWHERE);
    Cid cid = Cid.of(Cid.DAG_CBOR, new byte[] {1});
    for (int i = 0; i < 4; i++) {
      Node provider = new Node(hosts, "p" + i, EVERYWHERE);
      provider.connect(hosts, server);
      hosts.network().schedule().runFor(Duration.ofMillis(100));
      assertThat(hosts.await(provider.kademlia.provide(cid))).isPositive();
    }
    Node reader = new Node(hosts, "reader", EVERYWHERE);
    reader.connect(hosts, server);
    hosts.network().schedule().runFor(Duration.ofMillis(100));
    assertThat(hosts.await(reader.kademlia.providers(cid, 2))).hasSize(2);
    assertThat(hosts.await(reader.kademlia.providers(cid, 10))).hasSize(4);
  }

  @Test
  void givenAProviderStoredOnTheSearchingHost_thenItIsFound() {
    var hosts = new MemoryHosts(11);
    Node provider = new Node(hosts, "provider", EVERYWHERE);
    Node reader = new Node(hosts, "reader", EVERYWHERE);
    provider.connect(hosts, reader);
    hosts.network().schedule().runFor(Duration.ofMillis(100));
    Cid cid = Cid.of(Cid.DAG_CBOR, new byte[] {1});
    assertThat(hosts.await(provider.kademlia.provide(cid))).isEqualTo(1);
    assertThat(hosts.await(reader.kademlia.providers(cid, 5)))
        .extracting(PeerAddresses::id)
        .containsExactly(provider.host.id());
  }

  @Test
  void givenAPeerKnownByItsIdOnly_whenAStreamIsOpened_thenItIsFoundBeforeTheDialIsGivenUp() {
    var hosts = new MemoryHosts(7);
    Node one = new Node(hosts, "one", EVERYWHERE);
    Node two = new Node(hosts, "two", EVERYWHERE);
    Node three = new Node(hosts, "three", EVERYWHERE);
    three.connect(hosts, two);
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    one.connect(hosts, two);
    hosts.network().schedule().runFor(Duration.ofMillis(100)); // no lookup yet
    assertThat(one.host.peers().addresses(three.host.id())).isEmpty();
    Stream stream = hosts.await(one.host.open(three.host.id(), List.of(Ping.PROTOCOL)));
    assertThat(stream.remotePeer()).isEqualTo(three.host.id());
  }

  @Test
  void givenAPeerThatNobodyKnows_whenAStreamIsOpened_thenItFailsAsAnyDialDoes() {
    var hosts = new MemoryHosts(8);
    Node one = new Node(hosts, "one", EVERYWHERE);
    Node two = new Node(hosts, "two", EVERYWHERE);
    one.connect(hosts, two);
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    PeerId nobody = PeerId.of(MemoryHosts.key("nobody").publicKey());
    assertThatThrownBy(() -> hosts.await(one.host.open(nobody, List.of(Ping.PROTOCOL))))
        .hasCauseInstanceOf(DefraException.class)
        .extracting(failure -> ((DefraException) failure.getCause()).code())
        .isEqualTo(ErrorCode.PEER_UNREACHABLE);
  }

  @Test
  void givenNobodyKnows_whenAPeerIsLookedFor_thenTheLookupEnds() {
    var hosts = new MemoryHosts(4);
    Node one = new Node(hosts, "one", EVERYWHERE);
    Node two = new Node(hosts, "two", EVERYWHERE);
    hosts.await(one.host.connect(MemoryHosts.addresses(two.host)));
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    var search = one.kademlia.find(PeerId.of(MemoryHosts.key("nobody").publicKey()));
    hosts.network().schedule().runFor(Duration.ofSeconds(15));
    Throwable failure = search.toCompletableFuture().handle((at, cause) -> cause).join();
    assertThat(((DefraException) failure).code()).isEqualTo(ErrorCode.PEER_UNREACHABLE);
  }

  /** Returns unknown peers, each with its own address that never responds. */
  private static final class Liar extends MessageReader {
    private final Stream stream;
    private final MemoryNetwork network;

    Liar(Stream stream, MemoryNetwork network) {
      super(stream, KadMessage.BYTES_MAX);
      this.stream = stream;
      this.network = network;
    }

    @Override
    protected void message(Bytes message) {
      KadMessage request = KadMessage.decode(message);
      List<KadPeer> made = new ArrayList<>();
      for (int i = 0; i < KadMessage.PEERS_MAX; i++) {
        String name = request.key() + " " + i;
        PeerId id = PeerId.of(MemoryHosts.key(name).publicKey());
        Multiaddr silent = MemoryNetwork.address(id.toString());
        network.transport(id.toString()).listen(silent, pipe -> {});
        made.add(KadPeer.of(new PeerAddresses(id, List.of(silent)), false));
      }
      var answer = new KadMessage(request.type(), request.key(), null, made, List.of());
      stream.write(frame(answer.encode()));
    }

    @Override
    public void end() {
      stream.closeWrite();
    }

    @Override
    public void failed(DefraException failure) {
      // the requester has closed the stream
    }
  }

  /** Responds that it knows nobody, and leaves its side of the stream open. */
  private static final class Ignorant extends MessageReader {
    private final Stream stream;
    private boolean hasEnded;

    Ignorant(Stream stream) {
      super(stream, KadMessage.BYTES_MAX);
      this.stream = stream;
    }

    @Override
    protected void message(Bytes message) {
      KadMessage request = KadMessage.decode(message);
      var answer = new KadMessage(request.type(), request.key(), null, List.of(), List.of());
      stream.write(frame(answer.encode()));
    }

    @Override
    public void end() {
      hasEnded = true;
    }

    @Override
    public void failed(DefraException failure) {
      // hasEnded remains false
    }
  }

  @Test
  void givenARequest_whenAnswered_thenItsStreamIsClosedAndResetOnlyIfThePeerKeepsItOpen() {
    var hosts = new MemoryHosts(11);
    Node one = new Node(hosts, "one", EVERYWHERE);
    Node two = new Node(hosts, "two", EVERYWHERE);
    List<Ignorant> readers = new ArrayList<>();
    two.host.handle(
        List.of(EVERYWHERE.protocol()),
        stream -> {
          readers.add(new Ignorant(stream));
          stream.read(readers.get(readers.size() - 1));
        });
    one.connect(hosts, two);
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    assertThat(readers).isNotEmpty().allMatch(reader -> reader.hasEnded);
    Stream open = readers.get(0).stream;
    hosts.await(open.write(Bytes.utf8("")));
    hosts.network().schedule().runFor(EVERYWHERE.requestLimit());
    assertThatThrownBy(() -> hosts.await(open.write(Bytes.utf8("")))).hasMessageContaining("reset");
  }

  @Test
  void givenOthersThatNeverAnswer_whenAPeerIsLookedFor_thenTheLookupEndsAfterAMinute() {
    var hosts = new MemoryHosts(9);
    Node one = new Node(hosts, "one", EVERYWHERE);
    Node two = new Node(hosts, "two", EVERYWHERE);
    two.host.handle(
        List.of(EVERYWHERE.protocol()), stream -> stream.read(new Liar(stream, hosts.network())));
    one.connect(hosts, two);
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    var search = one.kademlia.find(PeerId.of(MemoryHosts.key("nobody").publicKey()));
    hosts.network().schedule().runFor(Duration.ofSeconds(30));
    assertThat(search.toCompletableFuture()).isNotDone();
    hosts.network().schedule().runFor(Duration.ofSeconds(32));
    assertThat(search.toCompletableFuture()).isCompletedExceptionally();
  }

  @Test
  void givenAddressesOfTheAnswerersMachine_whenReceivedOnALocalNetwork_thenTheyAreNotBelieved() {
    var hosts = new MemoryHosts(5);
    Node one = new Node(hosts, "one", KadSettings.lan());
    Node two = new Node(hosts, "two", KadSettings.lan());
    Node three = new Node(hosts, "three", KadSettings.lan());
    hosts.await(one.host.connect(MemoryHosts.addresses(two.host)));
    hosts.await(three.host.connect(MemoryHosts.addresses(two.host)));
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    var search = one.kademlia.find(three.host.id());
    hosts.network().schedule().runFor(Duration.ofSeconds(15));
    assertThat(search.toCompletableFuture()).isCompletedExceptionally();
  }

  @Test
  void givenPeersThatLeft_whenLookedUp_thenTheyLeaveTheTable() {
    var hosts = new MemoryHosts(6);
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      nodes.add(new Node(hosts, "n" + i, EVERYWHERE));
    }
    for (Node node : nodes.subList(1, 8)) {
      hosts.await(node.host.connect(MemoryHosts.addresses(nodes.get(0).host)));
    }
    hosts.network().schedule().runFor(Duration.ofSeconds(20));
    assertThat(hosts.await(nodes.get(0).kademlia.sizes())).containsExactly(7);
    for (int i = 4; i < 8; i++) {
      nodes.get(i).kademlia.close();
      nodes.get(i).host.close();
      hosts.network().crash("n" + i);
    }
    hosts.network().schedule().runFor(Duration.ofMinutes(11));
    assertThat(hosts.await(nodes.get(0).kademlia.sizes())).containsExactly(3);
  }
}
