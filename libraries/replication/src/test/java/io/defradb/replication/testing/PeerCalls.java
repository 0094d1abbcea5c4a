package io.defradb.replication.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.log.ByteSink;
import io.defradb.libp2p.transport.memory.MemoryNetwork;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.rpc.RpcClient;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends single requests from one simulated node to another, and waits for the responses. */
public final class PeerCalls {
  private static final Duration LIMIT = Duration.ofSeconds(40);

  private PeerCalls() {}

  /** Returns the response on a new stream; empty if the connection or the stream is rejected. */
  public static Optional<Bytes> message(
      MemoryNetwork network, SimulatedNode from, SimulatedNode to, String protocol, Bytes request) {
    return await(
        network,
        from.host()
            .connect(to.addresses())
            .thenCompose(connection -> connection.open(List.of(protocol)))
            .thenCompose(stream -> SingleMessages.request(stream, request, 1 << 20, LIMIT)));
  }

  /** Returns the response to a gRPC call; empty if it fails. */
  public static Optional<Bytes> call(
      MemoryNetwork network, SimulatedNode from, SimulatedNode to, String method, Bytes request) {
    return await(
        network,
        from.host()
            .connect(to.addresses())
            .thenCompose(
                connection -> new RpcClient(from.host()).call(to.id(), method, request, LIMIT)));
  }

  /** Encodes a request for the first kilobyte of a block. */
  public static Bytes partRequest(Cid cid) {
    return Bytes.wrap(new ByteSink().cid(cid).varint(0).varint(1024).toBytes());
  }

  private static Optional<Bytes> await(MemoryNetwork network, CompletionStage<Bytes> response) {
    CompletableFuture<Optional<Bytes>> result =
        response.handle((bytes, failure) -> Optional.ofNullable(bytes)).toCompletableFuture();
    assertThat(network.schedule().runUntil(result::isDone, LIMIT.multipliedBy(3))).isTrue();
    return result.join();
  }
}
