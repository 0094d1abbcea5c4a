package io.defradb.replication.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.rpc.SingleMessages;
import io.defradb.replication.testing.TestGates;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ProtocolRegistryTest {
  private static final String ID = "/test/1.0.0";

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final NetworkHost server = hosts.host("server");
  private final NetworkHost client = hosts.host("client");
  private final List<CompletableFuture<Bytes>> responses = new ArrayList<>();

  private void serve(Protocol.Transport transport, Check<PeerId> check) {
    var replica = new Replica("type Unused { name: String }", WriteRandom.of(new Random(1)), null);
    TestGates.registry(replica, server)
        .serve(
            new ProtocolServer.OfRequests<PeerId, Bytes>() {
              @Override
              public Protocol<PeerId, Bytes> protocol() {
                return new Protocol<>(
                    transport,
                    transport == Protocol.Transport.CALL ? "Test" : ID,
                    new Protocol.Limits(4, 1, 1),
                    request -> request,
                    check);
              }

              @Override
              public CompletionStage<Bytes> respond(PeerId caller, Bytes request) {
                responses.add(new CompletableFuture<>());
                return responses.get(responses.size() - 1);
              }
            });
    hosts.await(client.connect(MemoryHosts.addresses(server)));
  }

  private CompletableFuture<Bytes> send(Protocol.Transport transport, String text) {
    Duration limit = Duration.ofMinutes(1);
    CompletionStage<Bytes> response =
        transport == Protocol.Transport.CALL
            ? new RpcClient(client).call(server.id(), "Test", Bytes.utf8(text), limit)
            : client
                .open(server.id(), List.of(ID))
                .thenCompose(stream -> SingleMessages.request(stream, Bytes.utf8(text), 16, limit));
    hosts.network().schedule().runFor(Duration.ofSeconds(2));
    return response.toCompletableFuture();
  }

  @ParameterizedTest
  @EnumSource(names = {"MESSAGE", "CALL"})
  void givenLimits_whenRequestsExceedThem_thenTheServerDoesNotSeeThem(
      Protocol.Transport transport) {
    serve(transport, Check.NONE);

    assertThat(send(transport, "too long")).isCompletedExceptionally();
    CompletableFuture<Bytes> first = send(transport, "one");
    assertThat(send(transport, "two")).isCompletedExceptionally();
    assertThat(responses).hasSize(1);
    responses.get(0).complete(Bytes.utf8("done"));

    assertThat(send(transport, "next")).isNotDone();
    assertThat(first).isCompletedWithValue(Bytes.utf8("done"));
    assertThat(responses).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"MESSAGE", "CALL"})
  void givenACheck_whenItRejects_thenTheServerDoesNotSeeTheRequest(Protocol.Transport transport) {
    serve(
        transport,
        new Check<>(
            "nobody",
            (gate, peer, connection) -> {
              throw new DefraException(ErrorCode.FORBIDDEN, "rejected");
            }));

    assertThat(send(transport, "one")).isCompletedExceptionally();
    assertThat(responses).isEmpty();
  }
}
