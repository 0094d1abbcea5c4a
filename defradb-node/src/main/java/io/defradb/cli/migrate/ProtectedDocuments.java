package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.client.NodeAnswer;
import java.io.IOException;

/**
 * Sends the HTTP requests with which {@code defradb migrate} grants and revokes the new node's read
 * access to access-controlled documents on the old node. Only a document's owner or manager can
 * grant access, which identifies the caller's documents.
 *
 * @param relation relation that grants read access
 * @param reader DID of the new node
 */
record ProtectedDocuments(NodeApi source, String collection, String relation, String reader) {
  private static final String PATH = "/acp/document/relationship";
  private static final String NO_OWNER = "unregistered object";
  private static final String OTHER_OWNER = "actor is not a manager of relation";
  private static final String NO_RELATION = "relation not found in resource";

  /** The result of a request for access. */
  sealed interface Grant {
    /**
     * The new node may read the document.
     *
     * @param isNew whether the access must be revoked afterwards
     */
    record Granted(boolean isNew) implements Grant {}

    /** The document has no owner and is open to everyone. */
    record Open() implements Grant {}

    record Refused(String reason) implements Grant {}
  }

  Grant grant(String docId) throws IOException {
    NodeAnswer answer = source.answer("POST", PATH, relationship(docId));
    if (answer.isSuccess()) {
      JsonNode body = NodeApi.JSON.readTree(answer.body());
      return new Grant.Granted(!body.path("ExistedAlready").asBoolean());
    }
    String error = NodeApi.error(answer);
    return error.contains(NO_OWNER) ? new Grant.Open() : new Grant.Refused(reason(error));
  }

  /** Returns a reason that is equal for all documents that are refused for it. */
  private String reason(String error) {
    if (error.contains(OTHER_OWNER)) {
      return "it belongs to another one. Run this with the owner's key, then give this identity its"
          + " relation on the new node, too";
    }
    return error.contains(NO_RELATION)
        ? "the policy has no relation '" + relation + "'. Name one that lets others read: --reader"
        : error;
  }

  /** Returns whether the old node has ended the access. */
  boolean revoke(String docId) {
    return source.answer("DELETE", PATH, relationship(docId)).isSuccess();
  }

  private ObjectNode relationship(String docId) {
    return NodeApi.JSON
        .createObjectNode()
        .put("CollectionName", collection)
        .put("DocID", docId)
        .put("Relation", relation)
        .put("TargetActor", reader);
  }
}
