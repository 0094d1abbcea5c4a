package io.defradb.connect.source.signal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * The documents that the signal {@code resend-documents} names.
 *
 * @param group the hub group that has them; empty = that of {@code defradb.url}
 * @param deletesAbsent whether a document of which the node has no trace gets a delete
 */
public record NamedDocuments(List<String> docIds, String group, boolean deletesAbsent) {
  static final String SIGNAL_TYPE = "resend-documents";
  static final NamedDocuments NONE = new NamedDocuments(List.of(), "", false);

  private static final String DOC_IDS = "document-ids";
  private static final String GROUP = "group";
  private static final String DELETE_ABSENT = "delete-absent";

  public NamedDocuments {
    docIds = List.copyOf(docIds);
  }

  static NamedDocuments parse(JsonNode data) {
    List<String> docIds = new ArrayList<>();
    data.path(DOC_IDS).forEach(docId -> docIds.add(docId.asText()));
    return new NamedDocuments(
        docIds, data.path(GROUP).asText(""), data.path(DELETE_ABSENT).asBoolean());
  }

  /** Returns the signal as one line of JSON. */
  public String toSignal(String id, String collection) {
    ObjectNode signal = JsonNodeFactory.instance.objectNode().put("id", id);
    ObjectNode data = signal.put("type", SIGNAL_TYPE).putObject("data");
    data.put(GROUP, group).put(DELETE_ABSENT, deletesAbsent);
    data.putArray("data-collections").add(collection);
    docIds.forEach(data.putArray(DOC_IDS)::add);
    return signal.toString();
  }

  @Override
  public String toString() {
    return docIds.size() + " documents";
  }
}
