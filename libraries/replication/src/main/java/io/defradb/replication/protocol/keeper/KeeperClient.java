package io.defradb.replication.protocol.keeper;

import io.defradb.db.log.ByteSource;
import io.defradb.error.Causes;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Sends the requests of the keeper protocol. Thread-safe and non-blocking. */
public record KeeperClient(Host host) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** A keeper may have to read a long history. */
  private static final Duration HISTORY_TIMEOUT = Duration.ofMinutes(10);

  /** Parses the name of a keeper. Throws INVALID_ARGUMENT. */
  public static PeerAddresses parse(String keeper) {
    try {
      PeerId id = PeerId.parse(keeper.substring(keeper.lastIndexOf('/') + 1));
      return new PeerAddresses(
          id, keeper.startsWith("/") ? List.of(Multiaddr.parse(keeper)) : List.of());
    } catch (DefraException malformed) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "a keeper is named by its peer ID, or by an address that ends with /p2p/ and its peer ID",
          "Keeper",
          keeper);
    }
  }

  /** Returns the names of keepers, the connected keepers first. */
  public List<String> connectedFirst(List<String> keepers) {
    List<String> sorted = new ArrayList<>(keepers.stream().filter(this::isConnected).toList());
    keepers.stream().filter(keeper -> !sorted.contains(keeper)).forEachOrdered(sorted::add);
    return sorted;
  }

  public boolean isConnected(String keeper) {
    return host.isConnected(parse(keeper).id());
  }

  /** Returns the message of a stage's failure. */
  public static String describe(Throwable failure) {
    return Causes.hasCode(failure, ErrorCode.PROTOCOL_NOT_SPOKEN)
        ? "it is a Go node"
        : String.valueOf(Causes.of(failure).getMessage());
  }

  /** Sends a request whose response has a number for each of {@code count} blocks. */
  public CompletionStage<List<Long>> numbers(PeerAddresses peer, KeeperRequest request, int count) {
    return send(peer, request)
        .thenApply(in -> {
          List<Long> numbers = in.list(ByteSource::varint);
          if (numbers.size() != count) {
            throw ChainCodec.fault();
          }
          return numbers;
        });
  }

  /**
   * Returns the response. Fails with the errors of streams, and with UNAVAILABLE for an error of
   * the peer.
   */
  public CompletionStage<ByteSource> send(PeerAddresses peer, KeeperRequest request) {
    Bytes message = Bytes.wrap(request.encode().toBytes());
    Duration timeout =
        request instanceof KeeperRequest.Below || request instanceof KeeperRequest.Summary
            ? HISTORY_TIMEOUT
            : TIMEOUT;
    return host.connect(peer)
        .thenCompose(connection -> connection.open(List.of(KeeperRequest.PROTOCOL)))
        .thenCompose(
            stream -> SingleMessages.request(stream, message, KeeperRequest.BYTES_MAX, timeout))
        .thenApply(response -> {
          var in = new ByteSource(response.unsafeArray());
          String error = in.text();
          if (!error.isEmpty()) {
            throw new DefraException(ErrorCode.UNAVAILABLE, error);
          }
          return in;
        });
  }
}
