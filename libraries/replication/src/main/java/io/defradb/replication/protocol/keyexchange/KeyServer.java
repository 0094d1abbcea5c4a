package io.defradb.replication.protocol.keyexchange;

import io.defradb.crypto.AesGcm;
import io.defradb.crypto.X25519;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import io.defradb.replication.gate.PeerAccess;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/**
 * Gives the author of a request the encryption keys that it may read, sealed for it.
 *
 * @param random cryptographically secure, because keys are generated with it
 */
record KeyServer(PeerId self, RandomGenerator random)
    implements ProtocolServer.OfRequests<PeerAccess, KeyRequest> {
  @Override
  public Protocol<PeerAccess, KeyRequest> protocol() {
    return new Protocol<>(
        Protocol.Transport.SEALED_TOPIC,
        KeyExchange.TOPIC,
        new Protocol.Limits(1 << 20, 64, 0),
        KeyRequest::decode,
        Check.VIEW);
  }

  @Override
  public CompletionStage<Bytes> respond(PeerAccess author, KeyRequest request) {
    return author.read(view -> reply(request, view.keys(request.did(), request.links())).encode());
  }

  private KeyReply reply(KeyRequest request, List<Bytes> keys) {
    if (keys.isEmpty()) {
      return KeyReply.NOTHING;
    }
    byte[] privateKey = bytes(X25519.KEY_BYTES);
    KeySeal seal = KeySeal.ofResponder(privateKey, request.publicKey(), self);
    List<Bytes> sealed =
        keys.stream().map(key -> seal.seal(bytes(AesGcm.NONCE_BYTES), key)).toList();
    List<Bytes> links = request.links().stream().map(link -> Bytes.wrap(link.toBytes())).toList();
    return new KeyReply(links, sealed, Bytes.wrap(X25519.publicKey(privateKey)));
  }

  private byte[] bytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }
}
