package io.defradb.libp2p.address;

import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Multibase;
import io.defradb.multiformats.Varint;

/**
 * Parses, formats and validates the multihashes in libp2p multiaddrs, such as peer IDs. They have
 * the form {@code <code> <length> <digest>}; the digest is not verified.
 */
final class Multihash {
  private static final int BYTES_MAX = 128;
  private static final int CID_VERSION = 1;
  private static final int LIBP2P_KEY = 0x72;

  private Multihash() {}

  static String toBase58(Bytes bytes) {
    return Multibase.BASE58_BTC.encode(bytes.unsafeArray()).substring(1);
  }

  /** Parses base58, or a CID in any multibase. */
  static Bytes parsePeer(String text) {
    try {
      if (text.startsWith("1") || text.startsWith("Qm")) {
        return Bytes.wrap(Multibase.decode("z" + text));
      }
      byte[] cid = Multibase.decode(text);
      boolean isKey = cid.length > 2 && cid[0] == CID_VERSION && cid[1] == LIBP2P_KEY;
      if (isKey) {
        return Bytes.wrap(cid).slice(2, cid.length);
      }
    } catch (DefraException e) {
      throw new MalformedAddressException("failed to parse p2p addr");
    }
    throw new MalformedAddressException("failed to parse p2p addr");
  }

  static void check(Bytes bytes) {
    if (bytes.length() > BYTES_MAX) {
      throw new MalformedAddressException("multihash too long");
    }
    try {
      byte[] array = bytes.unsafeArray();
      int codeBytes = Varint.length(Varint.decode(array, 0));
      long digestBytes = Varint.decode(array, codeBytes);
      if (codeBytes + Varint.length(digestBytes) + digestBytes == array.length) {
        return;
      }
    } catch (DefraException e) {
      throw new MalformedAddressException("invalid multihash");
    }
    throw new MalformedAddressException("invalid multihash");
  }
}
