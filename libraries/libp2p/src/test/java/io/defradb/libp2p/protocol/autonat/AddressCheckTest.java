package io.defradb.libp2p.protocol.autonat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.AddressReach;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.ConnectionListener;
import io.defradb.libp2p.host.MessageReader;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.muxer.SecuredConnection;
import io.defradb.libp2p.muxer.SecuredTransport;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protobuf.ProtobufWriter;
import io.defradb.libp2p.protocol.autonat.CheckMessage.DialStatus;
import io.defradb.libp2p.protocol.autonat.CheckMessage.Status;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.libp2p.transport.Transport;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks of single addresses (AutoNAT v2) in a simulated network. A host's name is its IP. */
class AddressCheckTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final Multiaddr OWN = MemoryNetwork.address("client");
  private static final Multiaddr OTHER = MemoryNetwork.address("other");

  private final MemoryHosts hosts = new MemoryHosts(5);
  private final NetworkHost server = hosts.host("server");
  private final CheckDialler dialler = MemoryDialler.of(server);
  private final NetworkHost client = hosts.host("client");
  private final AddressCheckClient checks = AddressCheckClient.serve(client, new Random(1));
  private final Connection connection = hosts.await(client.connect(MemoryHosts.addresses(server)));

  private Map<Multiaddr, Boolean> check(Multiaddr... addresses) {
    return hosts.await(checks.check(connection, List.of(addresses)));
  }

  private void runUntil(BooleanSupplier condition) {
    assertThat(hosts.network().schedule().runUntil(condition, PATIENCE)).isTrue();
  }

  /** A stream to the service on which the test itself sends the messages of the client. */
  private final class Conversation extends MessageReader {
    private final Stream stream;
    private final List<CheckMessage> received = new ArrayList<>();
    private boolean isReset;

    Conversation(Stream stream) {
      super(stream, CheckMessage.BYTES_MAX);
      this.stream = stream;
      stream.read(this);
    }

    void send(CheckMessage message) {
      stream.write(MessageReader.frame(message.encode()));
    }

    CheckMessage next() {
      runUntil(() -> !received.isEmpty());
      return received.remove(0);
    }

    @Override
    protected void message(Bytes message) {
      received.add(CheckMessage.decode(message));
    }

    @Override
    public void end() {}

    @Override
    public void failed(DefraException failure) {
      isReset = true;
    }
  }

  private Conversation converse(CheckMessage.Request request) {
    var conversation =
        new Conversation(hosts.await(connection.open(List.of(AddressCheckService.PROTOCOL))));
    conversation.send(request);
    return conversation;
  }

  private static CheckMessage.Request request(Multiaddr... addresses) {
    return new CheckMessage.Request(
        List.of(addresses).stream().map(Multiaddr::toBytes).toList(), 7);
  }

  @Test
  void givenAnAddressThatWorksAndOneThatDoesNot_whenChecked_thenEachHasItsOwnResult() {
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    assertThat(check(OWN, OTHER)).isEqualTo(Map.of(OWN, true));
    assertThat(check(OTHER, OWN)).isEqualTo(Map.of(OTHER, false));
    runUntil(() -> client.connections().size() == 1); // the server has closed the new connections
  }

  @Test
  void givenAddressesThatCannotBeDialled_whenChecked_thenTheFirstOtherOneIs() {
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    Multiaddr name = Multiaddr.parse("/dns4/localhost/tcp/1");
    assertThat(check(name, OWN)).isEqualTo(Map.of(OWN, true));
    assertThat(check(name)).isEmpty();
  }

  /** A transport that finds out at its first dial that this platform lacks its protocol. */
  private static final class MissingTransport implements SecuredTransport {
    private boolean isMissing;

    @Override
    public boolean serves(Multiaddr address) {
      return !isMissing && address.has(AddressProtocol.QUIC_V1);
    }

    @Override
    public boolean canListen(Multiaddr address) {
      return false;
    }

    @Override
    public CompletionStage<SecuredConnection> dial(
        Multiaddr address, @Nullable PeerId expected, Duration limit) {
      isMissing = true;
      return CompletableFuture.failedStage(new DefraException(ErrorCode.UNSUPPORTED, "missing"));
    }

    @Override
    public Transport.Listener listen(Multiaddr address, Acceptor acceptor) {
      throw new DefraException(ErrorCode.UNSUPPORTED, "missing");
    }
  }

  @Test
  void givenAServerThatTurnsOutToLackTheProtocol_whenItIsAsked_thenItReportsNoFailure() {
    dialler.host().add(new MissingTransport());
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    Multiaddr quic = OWN.with(AddressProtocol.QUIC_V1, Bytes.EMPTY);
    assertThat(check(quic)).isEmpty();
    assertThat(check(quic, OWN)).isEqualTo(Map.of(OWN, true));
  }

  @Test
  void givenAServiceForPublicAddresses_whenAnotherOneIsRequested_thenItIsNotDialled() {
    AddressCheckService.serve(server, dialler);
    assertThat(check(OWN)).isEmpty();
  }

  @Test
  void givenAServerThatReportsASuccess_whenItHasNotDialled_thenItDoesNotCount() {
    server.handle(
        List.of(AddressCheckService.PROTOCOL),
        stream ->
            stream.write(
                MessageReader.frame(
                    new CheckMessage.Response(Status.OK, 0, DialStatus.OK).encode())));
    assertThat(check(OWN)).isEmpty();
  }

  @Test
  void givenAServerThatSendsTheNumberWithoutDialling_whenItReportsASuccess_thenItDoesNotCount() {
    long nonce = new Random(1).nextLong(); // the client's first one
    server.handle(
        List.of(AddressCheckService.PROTOCOL),
        stream ->
            stream
                .connection()
                .open(List.of(AddressCheckService.DIAL_BACK_PROTOCOL))
                .whenComplete((back, refusal) -> {
                  if (back != null) {
                    back.write(
                        MessageReader.frame(new ProtobufWriter().fixed64(1, nonce).toBytes()));
                  }
                  stream.write(
                      MessageReader.frame(
                          new CheckMessage.Response(Status.OK, 0, DialStatus.OK).encode()));
                }));
    assertThat(check(OWN)).isEmpty();
  }

  @Test
  void givenAnIpFromWhichThePeerIsNotConnected_whenRequested_thenItCostsDataFirst() {
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    NetworkHost other = hosts.host("other", "client"); // the same peer
    AddressCheckClient.serve(other, new Random(2));
    List<Connection> dialled = new ArrayList<>();
    other.listen(
        new ConnectionListener() {
          @Override
          public void connected(Connection inbound) {
            dialled.add(inbound);
          }
        });
    Conversation conversation = converse(request(OTHER));
    assertThat(conversation.next())
        .isEqualTo(new CheckMessage.DataRequest(0, AddressCheckService.DATA_BYTES));
    var part = new CheckMessage.Data(Bytes.wrap(new byte[4000]));
    for (int sent = 4000; sent < AddressCheckService.DATA_BYTES; sent += 4000) {
      conversation.send(part);
    }
    hosts.network().schedule().runFor(Duration.ofSeconds(5));
    assertThat(dialled).isEmpty();
    conversation.send(part);
    assertThat(conversation.next())
        .isEqualTo(new CheckMessage.Response(Status.OK, 0, DialStatus.OK));
    assertThat(dialled).hasSize(1);
  }

  @Test
  void givenDataInTinyMessages_whenReceived_thenTheRequestIsAborted() {
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    Conversation conversation = converse(request(OTHER));
    assertThat(conversation.next()).isInstanceOf(CheckMessage.DataRequest.class);
    conversation.send(new CheckMessage.Data(Bytes.wrap(new byte[1])));
    runUntil(() -> conversation.isReset);
  }

  @Test
  void givenManyRequestsOfOnePeer_whenWithinAMinute_thenOnlyTheFirstAreServed() {
    AddressCheckService.serve(server, dialler, AddressReach.LOOPBACK);
    for (int i = 0; i < 12; i++) {
      assertThat(check(OWN)).isEqualTo(Map.of(OWN, true));
    }
    assertThat(converse(request(OWN)).next())
        .isEqualTo(CheckMessage.Response.refused(Status.REJECTED));
    hosts.network().schedule().runFor(Duration.ofMinutes(2));
    assertThat(check(OWN)).isEqualTo(Map.of(OWN, true));
  }

  @Test
  void givenAServerThatWantsTooMuchData_whenAsked_thenTheRequestFails() {
    server.handle(
        List.of(AddressCheckService.PROTOCOL),
        stream ->
            stream.write(
                MessageReader.frame(new CheckMessage.DataRequest(0, 10_000_000).encode())));
    assertThatThrownBy(() -> check(OWN)).hasMessageContaining("unexpected AutoNAT message");
  }

  @Test
  void givenChecksThatCostData_whenThereAreManyWithinAMinute_thenTheClientGivesUp() {
    server.handle(
        List.of(AddressCheckService.PROTOCOL),
        stream -> {
          stream.write(MessageReader.frame(new CheckMessage.DataRequest(0, 50_000).encode()));
          stream.write(
              MessageReader.frame(
                  new CheckMessage.Response(Status.OK, 0, DialStatus.DIAL_ERROR).encode()));
        });
    for (int i = 0; i < 8; i++) {
      assertThat(check(OWN)).isEqualTo(Map.of(OWN, false));
    }
    assertThatThrownBy(() -> check(OWN)).hasMessageContaining("cost data");
  }
}
