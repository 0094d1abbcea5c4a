package io.defradb.replication.protocol.erasure;

import io.defradb.db.erasure.Signed;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.rpc.SingleMessages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A request of the erasure protocol.
 *
 * @param position in a notice, the end of the sender's journals; otherwise the position after which
 *     the sender reads the receiver's journals
 * @param receipts for the orders that the sender has read and does not store
 */
public record ErasureRequest(boolean isNotice, Bytes position, List<Signed> receipts) {
  public static final String PROTOCOL = "/defradb-jvm/erasure/1.0.0";
  static final int BYTES_MAX = 1 << 20;

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Sends the request, and returns the response. Fails with the errors of streams. */
  public CompletionStage<Bytes> send(Host host, PeerId peer) {
    var out = new ByteSink().bool(isNotice).prefixed(position).varint(receipts.size());
    receipts.forEach(receipt -> receipt.write(out));
    Bytes message = Bytes.wrap(out.toBytes());
    return host.open(peer, List.of(PROTOCOL))
        .thenCompose(stream -> SingleMessages.request(stream, message, BYTES_MAX, TIMEOUT));
  }

  /** Decodes a request. Throws CORRUPT. */
  static ErasureRequest decode(Bytes message) {
    var in = new ByteSource(message.unsafeArray());
    return new ErasureRequest(in.bool(), in.prefixed(), in.list(Signed::read));
  }
}
