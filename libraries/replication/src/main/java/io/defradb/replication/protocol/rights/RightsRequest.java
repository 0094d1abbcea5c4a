package io.defradb.replication.protocol.rights;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.digest.ChainCodec;
import io.defradb.replication.gate.reader.RightsPage;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A request of the rights protocol. Its first byte is its kind. */
sealed interface RightsRequest {
  String PROTOCOL = "/defradb-jvm/rights/1.0.0";
  int BYTES_MAX = 128 << 10;

  /**
   * Requests the rights that have changed. After the last page, the server sends one {@link Notice}
   * when there are more.
   *
   * @param position of the last page; empty = the beginning
   */
  record Changes(List<String> collectionIds, Bytes position) implements RightsRequest {}

  /** Requests the rights of documents whose commits the server has delivered. */
  record Lookup(String collectionId, List<DocId> docIds) implements RightsRequest {}

  /** Reports that a request for changes would return something new. */
  record Notice() implements RightsRequest {}

  default Bytes encode() {
    var out = new ByteSink();
    switch (this) {
      case Changes(var collectionIds, Bytes position) -> {
        out.octet(1).prefixed(position).varint(collectionIds.size());
        collectionIds.forEach(out::text);
      }
      case Lookup(String collectionId, var docIds) -> {
        out.octet(2).text(collectionId).varint(docIds.size());
        docIds.forEach(docId -> ChainCodec.write(out, docId));
      }
      case Notice _ -> out.octet(3);
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Throws a {@code DefraException} if the message is malformed. */
  static RightsRequest decode(Bytes message) {
    var in = new ByteSource(message.unsafeArray());
    return switch (in.octet()) {
      case 1 -> {
        Bytes position = in.prefixed();
        yield new Changes(in.list(ByteSource::text), position);
      }
      case 2 -> new Lookup(in.text(), in.list(ChainCodec::docId));
      case 3 -> new Notice();
      default -> throw ChainCodec.fault();
    };
  }

  /** Sends this request over an existing connection. Fails with PEER_UNREACHABLE without one. */
  default CompletionStage<RightsPage> send(Host host, PeerId peer) {
    Connection connection =
        host.connections(peer).stream()
            .min(Comparator.comparing(Connection::isLimited))
            .orElse(null);
    if (connection == null) {
      return CompletableFuture.failedFuture(
          new DefraException(ErrorCode.PEER_UNREACHABLE, "the peer is not connected"));
    }
    return connection
        .open(List.of(PROTOCOL))
        .thenCompose(stream ->
            SingleMessages.request(stream, encode(), RightsPage.BYTES_MAX, Duration.ofSeconds(30)))
        .thenApply(RightsPage::decode);
  }
}
