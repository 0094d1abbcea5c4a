package io.defradb.replication.protocol.keyexchange;

import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.push.CborFields;
import java.util.List;

/**
 * A peer's response to a request for document encryption keys, with the keys encrypted for the
 * requester. It responds to a {@link KeyRequest} and is a CBOR map with {@code Links, Blocks,
 * EphemeralPublicKey}, which are all null if no key may be sent.
 *
 * @param links all links of the request, whether their keys are included or not
 * @param blocks encrypted key blocks; decryption shows which links they belong to
 * @param publicKey the responder's key, generated for this response
 */
record KeyReply(List<Bytes> links, List<Bytes> blocks, Bytes publicKey) {
  static final KeyReply NOTHING = new KeyReply(List.of(), List.of(), Bytes.EMPTY);

  KeyReply {
    links = List.copyOf(links);
    blocks = List.copyOf(blocks);
  }

  Bytes encode() {
    var out = new CborWriter(128 + links.size() * 200);
    out.mapHeader(3);
    if (blocks.isEmpty()) {
      out.text("Links").nullValue();
      out.text("Blocks").nullValue();
      return Bytes.wrap(out.text("EphemeralPublicKey").nullValue().toBytes());
    }
    list(out.text("Links"), links);
    list(out.text("Blocks"), blocks);
    return Bytes.wrap(out.text("EphemeralPublicKey").bytes(publicKey).toBytes());
  }

  private static void list(CborWriter out, List<Bytes> values) {
    out.arrayHeader(values.size());
    values.forEach(out::bytes);
  }

  /** Decodes a response. Throws INVALID_CBOR or TOO_LARGE. */
  static KeyReply decode(Bytes message) {
    var fields = new CborFields(message);
    List<Bytes> links = List.of();
    List<Bytes> blocks = List.of();
    Bytes publicKey = Bytes.EMPTY;
    while (fields.hasNext()) {
      switch (fields.next()) {
        case "links" -> links = KeyRequest.list(fields);
        case "blocks" -> blocks = KeyRequest.list(fields);
        case "ephemeralpublickey" -> publicKey = fields.bytesOrEmpty();
        default -> fields.skip();
      }
    }
    return new KeyReply(links, blocks, publicKey);
  }
}
