package io.defradb.replication.protocol.topic;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.protocol.push.CborFields;

/**
 * The message that carries a peer's response, data or an error, to a request published on a pub/sub
 * topic. It is the DAG-CBOR map {@code ID, Err, Data, From}, in this order.
 *
 * @param id ID of the request, see {@link #id}
 * @param error empty on success
 */
record TopicResponse(String id, String error, Bytes data) {
  private static final int MEMBERS = 4;

  /** Returns the ID of a request: the CID of its bytes with the raw codec. */
  static String id(Bytes request) {
    return Cid.of(Cid.RAW, request.unsafeArray()).toString();
  }

  Bytes encode() {
    return Bytes.wrap(
        new CborWriter(64 + id.length() + error.length() + data.length())
            .mapHeader(MEMBERS)
            .text("ID")
            .text(id)
            .text("Err")
            .text(error)
            .text("Data")
            .bytes(data)
            .text("From")
            .bytes(Bytes.EMPTY)
            .toBytes());
  }

  /** Decodes a response. Throws {@code INVALID_CBOR} if it is malformed or lacks a member. */
  static TopicResponse decode(Bytes message) {
    var fields = new CborFields(message);
    String id = null;
    String error = null;
    Bytes data = null;
    Bytes from = null;
    while (fields.hasNext()) {
      switch (fields.next()) {
        case "id" -> id = fields.value().text();
        case "err" -> error = fields.value().text();
        case "data" -> data = fields.value().bytes();
        case "from" -> from = fields.value().bytes();
        default -> fields.skip();
      }
    }
    if (id == null || error == null || data == null || from == null) {
      throw new DefraException(ErrorCode.INVALID_CBOR, "the response lacks a field");
    }
    return new TopicResponse(id, error, data);
  }
}
