package io.defradb.replication.protocol.keyexchange;

import io.defradb.crypto.X25519;
import io.defradb.dag.BlockCodec;
import io.defradb.error.DefraException;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Tracks which document encryption keys are still missing during one request to peers, and decrypts
 * and verifies their responses. Free of I/O. Thread-safe.
 */
final class KeyFetchState {
  private final byte[] privateKey = new byte[X25519.KEY_BYTES];
  private final KeyRequest request;
  private final Set<Cid> missing;

  KeyFetchState(String did, Set<Cid> keys, RandomGenerator random) {
    random.nextBytes(privateKey);
    this.request =
        new KeyRequest(
            did, keys.stream().sorted().toList(), Bytes.wrap(X25519.publicKey(privateKey)));
    this.missing = new HashSet<>(keys);
  }

  Bytes request() {
    return request.encode();
  }

  /**
   * Decrypts a response and returns the missing encryption blocks in it. Other blocks are ignored.
   * Each block is identified by its hash, whatever the response states.
   *
   * @throws DefraException if the response is malformed or {@code peer} did not encrypt it for this
   *     request
   */
  synchronized Map<Cid, Bytes> read(PeerId peer, Bytes answer) {
    KeyReply reply = KeyReply.decode(answer);
    Map<Cid, Bytes> found = new HashMap<>();
    if (reply.blocks().isEmpty() || reply.blocks().size() > request.links().size()) {
      return found;
    }
    KeySeal seal = KeySeal.ofRequester(privateKey, reply.publicKey(), peer);
    for (Bytes sealed : reply.blocks()) {
      Bytes block = seal.open(sealed);
      Cid cid = BlockCodec.cid(block.unsafeArray());
      if (missing.contains(cid)) {
        found.put(cid, block);
      }
    }
    return found;
  }

  synchronized void stored(Set<Cid> keys) {
    missing.removeAll(keys);
  }

  synchronized boolean isComplete() {
    return missing.isEmpty();
  }
}
