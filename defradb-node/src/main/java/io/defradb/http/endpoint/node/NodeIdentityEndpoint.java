package io.defradb.http.endpoint.node;

import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code GET /api/v0/node/identity}, which returns the public key and DID of the
 * identity that signs the node's commits. It returns null if the node has none.
 */
record NodeIdentityEndpoint(NodeControl node) implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET, "/node/identity", "node_identity", "acp", "Get the node's public identity")
        .answers(
            "{\"type\":\"object\",\"nullable\":true,\"properties\":"
                + "{\"PublicKey\":{\"type\":\"string\"},\"DID\":{\"type\":\"string\"}}}");
  }

  @Override
  public Response handle(HttpCall call) {
    var json = new JsonWriter();
    node.identity()
        .ifPresentOrElse(
            identity ->
                json.beginObject()
                    .name("PublicKey")
                    .string(identity.publicKeyHex())
                    .name("DID")
                    .string(identity.did())
                    .endObject(),
            json::nullValue);
    return Response.json(json);
  }
}
