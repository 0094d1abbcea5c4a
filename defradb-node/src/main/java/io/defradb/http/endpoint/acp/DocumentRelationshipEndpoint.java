package io.defradb.http.endpoint.acp;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.schema.CollectionVersion;

/**
 * The HTTP endpoint {@code /api/v0/acp/document/relationship} (POST or DELETE), which grants or
 * revokes a user's access to a document through a policy relation such as reader.
 */
record DocumentRelationshipEndpoint(Method method, boolean isWarning) implements Endpoint {
  private static final JsonShape ADDED = shape("add");
  private static final JsonShape REMOVED = shape("delete");

  @Override
  public Operation operation() {
    boolean isAdded = method == Method.POST;
    return Operation.open(
            method,
            "/acp/document/relationship",
            isAdded ? "add dac relationship" : "delete dac relationship",
            AcpEndpoints.TAG,
            isAdded
                ? "Grant an actor a relation to a document"
                : "Revoke an actor's relation to a document")
        .jsonBody(ADDED)
        .answers(isAdded ? AcpEndpoints.EXISTED : AcpEndpoints.FOUND);
  }

  @Override
  public Response handle(HttpCall call) {
    JsonMembers body = call.bodyJson(method == Method.POST ? ADDED : REMOVED);
    String name = body.text("CollectionName");
    var relationship =
        new Relationship(body.text("DocID"), body.text("Relation"), body.text("TargetActor"));
    return call.transact(
        false,
        transaction -> {
          DocumentAccess access = transaction.access();
          access.requireAvailable();
          CollectionVersion collection = collection(transaction, name);
          var json = new JsonWriter().beginObject();
          if (method == Method.POST) {
            json.name("ExistedAlready")
                .bool(access.addRelationship(call.principal(), collection, relationship));
          } else {
            json.name("RecordFound")
                .bool(access.removeRelationship(call.principal(), collection, relationship));
            if (isWarning
                && !access.isExternal()
                && access.isAllowed(
                    new Principal(relationship.actor()),
                    DocumentAccess.Permission.READ,
                    collection,
                    new DocId(relationship.docId()))) {
              json.name("warning")
                  .string(
                      "the actor can still read the document, by another relationship or by that of *");
            }
          }
          if (!access.isExternal()
              && (method != Method.POST || isBan(transaction, collection, relationship))) {
            call.syncAtCommit(transaction);
          }
          return Response.json(json.endObject());
        });
  }

  private static boolean isBan(
      Transaction transaction, CollectionVersion collection, Relationship relationship) {
    CollectionVersion.Policy link = collection.policy();
    return link != null
        && transaction
            .rights()
            .rules(link.id())
            .isSubtracted(link.resourceName(), relationship.relation());
  }

  private static CollectionVersion collection(Transaction transaction, String name) {
    if (name.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "collection name can't be empty");
    }
    return transaction
        .catalog()
        .activeByName(name)
        .orElseThrow(() -> new DefraException(ErrorCode.KEY_NOT_FOUND, "key not found"));
  }

  private static JsonShape shape(String verb) {
    return JsonShape.of("http." + verb + "DACActorRelationshipRequest")
        .text("CollectionName")
        .text("DocID")
        .text("Relation")
        .text("TargetActor");
  }
}
