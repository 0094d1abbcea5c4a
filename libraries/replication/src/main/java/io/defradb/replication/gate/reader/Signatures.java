package io.defradb.replication.gate.reader;

import io.defradb.crypto.Signer;
import io.defradb.db.erasure.Signed;
import io.defradb.db.log.ByteSink;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;

/** Signs and verifies one kind of record with peer keys. */
public enum Signatures {
  ORDER("defradb erasure order"),
  RECEIPT("defradb erasure receipt");

  private final String context;

  Signatures(String context) {
    this.context = context;
  }

  /** Signs a record of this node, and returns other records unchanged. */
  public Signed sign(Signed record, Signer key) {
    return record.isOwn()
        ? new Signed(
            record.payload(),
            PeerId.of(key.publicKey()).toString(),
            Bytes.wrap(key.sign(message(record))))
        : record;
  }

  /** Returns the signer. Throws SIGNATURE_INVALID and INVALID_ARGUMENT. */
  public PeerId verify(Signed record) {
    PeerId signer = PeerId.parse(record.signer());
    if (!signer.toString().equals(record.signer())
        || signer
            .publicKey()
            .filter(key -> key.verifies(message(record), record.signature().unsafeArray()))
            .isEmpty()) {
      throw new DefraException(
          ErrorCode.SIGNATURE_INVALID, "invalid signature of a " + context, "Signer", signer);
    }
    return signer;
  }

  private byte[] message(Signed record) {
    return new ByteSink().text(context).prefixed(record.payload()).toBytes();
  }
}
