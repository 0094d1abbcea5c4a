package io.defradb.libp2p.protocol.gossipsub;

import io.defradb.crypto.Signer;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Signs the gossipsub messages that this host publishes, adding the author and a sequence number to
 * each (policy "StrictSign"). Thread-safe.
 */
final class MessageSigner {
  private final Signer signer;
  private final Bytes from;
  private final AtomicLong nextSeqno;

  /**
   * Creates a signer. {@code firstSeqno} must be greater than any number used with this key before,
   * as peers otherwise ignore the messages as duplicates; the clock in nanoseconds is suitable.
   */
  MessageSigner(Signer signer, long firstSeqno) {
    this.signer = signer;
    this.from = PeerId.of(signer.publicKey()).bytes();
    this.nextSeqno = new AtomicLong(firstSeqno);
  }

  SignedMessage sign(String topic, Bytes data) {
    byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(nextSeqno.getAndIncrement()).array();
    Bytes seqno = Bytes.wrap(number);
    byte[] signature = signer.sign(SignedMessage.signedBytes(from, data, seqno, topic));
    return SignedMessage.of(from, data, seqno, topic, Bytes.wrap(signature));
  }
}
