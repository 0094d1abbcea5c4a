package io.defradb.streams.conflict;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.multiformats.Bytes;
import java.util.Base64;

/**
 * One commit's write to a document field (a last-writer-wins register), as the Kafka Streams
 * conflict audit example compares it with concurrent writes.
 *
 * @param cid of the field block, or of the composite if the register is the document's status
 * @param commit CID of the composite that links to it
 * @param author DID of the signer; for unsigned commits the peer that sent it, or {@code local}
 * @param height in the register's own chain of blocks, unsigned
 * @param data CBOR, or its ciphertext
 */
record FieldWrite(
    String cid, String commit, String author, long height, Bytes data, boolean isEncrypted) {

  JsonNode toJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("cid", cid);
    json.put("commit", commit);
    json.put("author", author);
    json.put("height", height);
    json.put("data", data.unsafeArray());
    json.put("encrypted", isEncrypted);
    return json;
  }

  static FieldWrite parse(JsonNode json) {
    return new FieldWrite(
        json.path("cid").asText(),
        json.path("commit").asText(),
        json.path("author").asText(),
        json.path("height").asLong(),
        Bytes.wrap(Base64.getDecoder().decode(json.path("data").asText())),
        json.path("encrypted").asBoolean());
  }
}
