package io.defradb.replication.protocol.keyexchange;

import io.defradb.crypto.X25519;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.CborFields;
import java.util.ArrayList;
import java.util.List;

/**
 * The pub/sub message by which a node requests the keys of encrypted documents from its peers. It
 * is a CBOR map with {@code Identity, Links, EphemeralPublicKey}.
 *
 * @param did unverified identity of the requesting node; may be empty
 * @param links CIDs of encryption blocks
 * @param publicKey X25519 key for which responses are encrypted
 */
record KeyRequest(String did, List<Cid> links, Bytes publicKey) {
  static final int LINKS_MAX = 1000;

  KeyRequest {
    links = List.copyOf(links);
  }

  Bytes encode() {
    var out = new CborWriter(96 + did.length() + links.size() * 38);
    out.mapHeader(3).text("Identity").bytesOf(did).text("Links").arrayHeader(links.size());
    links.forEach(link -> out.bytes(link.toBytes()));
    return Bytes.wrap(out.text("EphemeralPublicKey").bytes(publicKey).toBytes());
  }

  /** Decodes a request. Throws INVALID_CBOR, INVALID_CID, INVALID_KEY or TOO_LARGE. */
  static KeyRequest decode(Bytes message) {
    var fields = new CborFields(message);
    String did = "";
    List<Cid> links = new ArrayList<>();
    Bytes publicKey = Bytes.EMPTY;
    while (fields.hasNext()) {
      switch (fields.next()) {
        case "identity" -> did = fields.bytesOrEmpty().toUtf8();
        case "links" -> list(fields).forEach(link -> links.add(Cid.fromBytes(link.toArray())));
        case "ephemeralpublickey" -> publicKey = fields.bytesOrEmpty();
        default -> fields.skip();
      }
    }
    if (publicKey.length() != X25519.KEY_BYTES) {
      throw new DefraException(ErrorCode.INVALID_KEY, "failed to unmarshal ephemeral public key");
    }
    return new KeyRequest(did, links, publicKey);
  }

  /** Reads a list with an element for each key. */
  static List<Bytes> list(CborFields fields) {
    return fields.list(CborReader::bytes, LINKS_MAX, "too many encryption keys");
  }
}
