package io.defradb.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Queries a node for the latest commits and field values of given documents, so that {@code defradb
 * migrate} can compare the old node with the new one.
 */
record DocumentStates(NodeApi node, CollectionInfo collection) {

  /** Returns the newest commits; empty for a document that the node does not have. */
  Map<String, List<Head>> heads(List<String> docIds) {
    return heads(docIds, node.graphql("{" + headsQuery(docIds) + "}"));
  }

  /**
   * Returns values by DocID, as GraphQL shows them; the member {@code _heads} contains the heads.
   */
  Map<String, JsonNode> documents(List<String> docIds) {
    var query = new StringBuilder("{documents:").append(collection.name()).append("(docID:[");
    docIds.forEach(docId -> query.append('"').append(docId).append("\","));
    query.append("],showDeleted:true){_docID _deleted");
    collection.fields().forEach(field -> query.append(' ').append(field));
    JsonNode data =
        node.graphql(query.append("}").append(headsQuery(docIds)).append('}').toString());
    Map<String, List<Head>> heads = heads(docIds, data);
    Map<String, JsonNode> documents = new HashMap<>();
    for (JsonNode document : data.path("documents")) {
      String docId = document.path("_docID").asText();
      var all = NodeApi.JSON.createObjectNode();
      all.setAll((com.fasterxml.jackson.databind.node.ObjectNode) document);
      all.set("_heads", NodeApi.JSON.valueToTree(heads.getOrDefault(docId, List.of())));
      documents.put(docId, all);
    }
    return documents;
  }

  private static String headsQuery(List<String> docIds) {
    var query = new StringBuilder();
    for (int i = 0; i < docIds.size(); i++) {
      query.append(" h").append(i).append(":latestCommits(docID:\"").append(docIds.get(i));
      query.append("\",fieldName:\"_C\")" + Head.FIELDS);
    }
    return query.toString();
  }

  private static Map<String, List<Head>> heads(List<String> docIds, JsonNode data) {
    Map<String, List<Head>> heads = new LinkedHashMap<>();
    for (int i = 0; i < docIds.size(); i++) {
      heads.put(docIds.get(i), Head.all(data.path("h" + i)));
    }
    return heads;
  }
}
