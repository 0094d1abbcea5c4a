package io.defradb.http.endpoint.acp;

import io.defradb.acp.NodeAccess;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.login.KeyRecipients;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;

/**
 * The HTTP endpoint {@code /api/v0/acp/node/relationship} (POST or DELETE), which grants or revokes
 * a user's right to administer the node, expressed as an access control relation.
 */
record NodeRelationshipEndpoint(Method method, boolean isWarning) implements Endpoint {
  private static final JsonShape ADDED = shape("add");
  private static final JsonShape REMOVED = shape("delete");

  @Override
  public Operation operation() {
    boolean isAdded = method == Method.POST;
    return Operation.guarded(
            isAdded ? Permission.NAC_RELATION_ADD : Permission.NAC_RELATION_DELETE,
            method,
            "/acp/node/relationship",
            isAdded ? "add nac relationship" : "delete nac relationship",
            AcpEndpoints.TAG,
            isAdded
                ? "Grant an actor a relation to the node"
                : "Revoke an actor's relation to the node")
        .jsonBody(ADDED)
        .answers(isAdded ? AcpEndpoints.EXISTED : AcpEndpoints.FOUND);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(method == Method.POST ? ADDED : REMOVED);
    String relation = body.text("Relation");
    String actor = body.text("TargetActor");
    return call.transact(
        false,
        transaction -> {
          call.syncAtCommit(transaction);
          NodeAccess access = transaction.nodeAccess();
          var json = new JsonWriter().beginObject();
          if (method == Method.POST) {
            json.name("ExistedAlready")
                .bool(access.addRelationship(call.principal(), relation, actor));
          } else {
            json.name("RecordFound")
                .bool(access.removeRelationship(call.principal(), relation, actor));
            if (isWarning
                && access.isAllowed(
                    new Principal(actor),
                    relation.equals("admin") ? Permission.LOGIN_MANAGE : Permission.FEED_CONSUME)) {
              json.name("warning")
                  .string(
                      "the actor still has these rights as the owner, as an administrator, or by a relationship of *");
            } else if (isWarning && relation.equals("admin")) {
              new KeyRecipients(transaction.local())
                  .warning(actor)
                  .ifPresent(text -> json.name("warning").string(text));
            }
          }
          return Response.json(json.endObject());
        });
  }

  private static JsonShape shape(String verb) {
    return JsonShape.of("http." + verb + "NACActorRelationshipRequest")
        .text("Relation")
        .text("TargetActor");
  }
}
