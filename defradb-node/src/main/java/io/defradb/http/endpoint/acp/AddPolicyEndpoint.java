package io.defradb.http.endpoint.acp;

import io.defradb.acp.NodeAccess.Permission;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;

/**
 * The HTTP endpoint {@code POST /api/v0/acp/document/policy}, which adds an access control policy
 * for documents. The policy gets a new ID, or the one that it has on another node.
 */
record AddPolicyEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.guarded(
            Permission.DAC_POLICY_ADD,
            Method.POST,
            "/acp/document/policy",
            "add dac policy",
            AcpEndpoints.TAG,
            "Add a policy")
        .query("id", "The policy's ID on another node")
        .textBody()
        .answers("{\"type\":\"object\",\"properties\":{\"PolicyID\":{\"type\":\"string\"}}}");
  }

  @Override
  public Response handle(HttpCall call) {
    String text = call.bodyText();
    String known = call.query("id");
    return call.transact(
        false,
        transaction -> {
          try {
            if (known != null) {
              transaction.access().takeOverPolicy(call.principal(), text, known);
              return answer(known);
            }
            return answer(transaction.access().addPolicy(call.principal(), text));
          } catch (DefraException refused) {
            if (refused.code() != ErrorCode.INVALID_ARGUMENT) {
              throw refused;
            }
            // Returned instead of thrown, so that the policy number that it used is stored.
            return Response.error(400, refused.getMessage());
          }
        });
  }

  private static Response answer(String policyId) {
    return Response.json(
        new JsonWriter().beginObject().name("PolicyID").string(policyId).endObject());
  }
}
