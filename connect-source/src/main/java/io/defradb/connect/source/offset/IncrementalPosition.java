package io.defradb.connect.source.offset;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.connect.source.filter.CollectionFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of an incremental snapshot. Its text in an offset is the last DocID, followed by a
 * space and a filter if the snapshot has conditions.
 *
 * @param lastDocId the last document that was sent; empty = none yet
 * @param conditions a document is read if it matches any of these filters; empty = all documents
 */
public record IncrementalPosition(String lastDocId, List<JsonNode> conditions) {
  /** The start of a snapshot of all documents. */
  public static final IncrementalPosition ALL = new IncrementalPosition("", List.of());

  private static final String ANY = "_or";

  public IncrementalPosition {
    // An empty filter selects all documents, and the node rejects it as an alternative.
    conditions = conditions.stream().anyMatch(JsonNode::isEmpty) ? List.of() : conditions;
  }

  /** Parses the text of an offset. Throws IllegalArgumentException. */
  public static IncrementalPosition parse(String text) {
    int space = text.indexOf(' ');
    if (space < 0) {
      return ALL.after(text);
    }
    List<JsonNode> conditions = new ArrayList<>();
    CollectionFilters.object(text.substring(space))
        .ifPresent(filter -> filter.path(ANY).forEach(conditions::add));
    if (conditions.isEmpty()) {
      throw new IllegalArgumentException("the filter of an incremental snapshot is malformed");
    }
    return new IncrementalPosition(text.substring(0, space), conditions);
  }

  public String toText() {
    return filter().map(filter -> lastDocId + " " + filter).orElse(lastDocId);
  }

  /** Returns the conditions as one filter; empty for all documents. */
  public Optional<JsonNode> filter() {
    if (conditions.isEmpty()) {
      return Optional.empty();
    }
    ObjectNode filter = JsonNodeFactory.instance.objectNode();
    filter.putArray(ANY).addAll(conditions);
    return Optional.of(filter);
  }

  public IncrementalPosition after(String docId) {
    return new IncrementalPosition(docId, conditions);
  }

  /** Returns whether this snapshot selects all documents that another selects. */
  public boolean includes(IncrementalPosition other) {
    return conditions.isEmpty()
        || (!other.conditions.isEmpty() && conditions.containsAll(other.conditions));
  }

  /** Returns a snapshot that reads what remains of this and of another snapshot. */
  public IncrementalPosition merge(IncrementalPosition other) {
    return new IncrementalPosition(
        lastDocId.compareTo(other.lastDocId) < 0 ? lastDocId : other.lastDocId,
        conditions.isEmpty() || other.conditions.isEmpty()
            ? List.of()
            : Stream.concat(conditions.stream(), other.conditions.stream()).distinct().toList());
  }
}
