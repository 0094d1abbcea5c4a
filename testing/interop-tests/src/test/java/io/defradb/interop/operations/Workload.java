package io.defradb.interop.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Changes the node's documents at random. Every document has a name of its own that never changes.
 */
final class Workload {
  private static final int DOCUMENTS = 8;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final NodeProcess node;
  private final Schemas schemas;
  private final Random random;
  private final Set<String> erasedNames = new HashSet<>();
  private int created;

  Workload(NodeProcess node, Schemas schemas, Random random) {
    this.node = node;
    this.schemas = schemas;
    this.random = random;
  }

  Set<String> erasedNames() {
    return Set.copyOf(erasedNames);
  }

  /**
   * Updates, increments and deletes in every collection. It ends with a new document that the
   * source publishes, so no table equals the node until it has all these changes.
   */
  void write() throws Exception {
    for (Dataset dataset : Dataset.values()) {
      List<JsonNode> documents = shuffled(dataset, "");
      if (documents.size() > 1) {
        update(dataset, documents.get(0), values(dataset));
        update(dataset, documents.get(1), "visits: " + (random.nextInt(20) - 5));
      }
      if (documents.size() >= DOCUMENTS) {
        mutate(
            "delete_%s(docID: %s)".formatted(dataset.collection, documents.get(2).path("_docID")));
      }
      create(dataset, "name%05d".formatted(++created));
    }
  }

  /** Creates documents until every collection has its usual size. */
  void fill() throws Exception {
    for (Dataset dataset : Dataset.values()) {
      for (int count = shuffled(dataset, "").size(); count < DOCUMENTS; count++) {
        create(dataset, "name%05d".formatted(++created));
      }
    }
  }

  /** Returns the names of a few documents. */
  List<String> someNames(Dataset dataset) throws InterruptedException {
    return shuffled(dataset, "").stream()
        .limit(random.nextInt(DOCUMENTS))
        .map(it -> it.path("name").asText())
        .toList();
  }

  /** Creates a document that the source publishes. Its DocID is derived from its name alone. */
  void create(Dataset dataset, String name) throws Exception {
    JsonNode document =
        mutate(
            "create_%s(input: {name: \"%s\", level: %d%s})"
                .formatted(
                    dataset.collection,
                    name,
                    Dataset.FILTERED_LEVEL,
                    dataset == Dataset.CUSTOMER ? ", photo: \"00ff\"" : ""));
    if (dataset == Dataset.BOOK) {
      relate("POST", document);
    }
  }

  /** Moves some tickets into the source's filter or out of it. */
  void crossFilter() throws InterruptedException {
    for (JsonNode ticket : shuffled(Dataset.TICKET, "").stream().limit(3).toList()) {
      boolean matches = ticket.path("level").asInt() >= Dataset.FILTERED_LEVEL;
      update(Dataset.TICKET, ticket, "level: " + (Dataset.FILTERED_LEVEL + (matches ? -1 : 1)));
    }
  }

  /** Revokes the source's right to read some books, or grants it. */
  void changeRights() throws Exception {
    List<String> shared =
        node.reader().graphql("{ Book { _docID } }", Map.of()).findValuesAsText("_docID");
    for (JsonNode book : shuffled(Dataset.BOOK, "").stream().limit(3).toList()) {
      relate(shared.contains(book.path("_docID").asText()) ? "DELETE" : "POST", book);
    }
  }

  /** Erases a current document, and one that may have been deleted. */
  void erase(Dataset dataset) throws Exception {
    Set<String> docIds = new TreeSet<>();
    for (String arguments : List.of("", "(showDeleted: true)")) {
      JsonNode document = shuffled(dataset, arguments).get(0);
      docIds.add(document.path("_docID").asText());
      erasedNames.add(document.path("name").asText());
    }
    call("POST", "/erasure/orders", Map.of("collection", dataset.collection, "docIDs", docIds));
  }

  private String values(Dataset dataset) {
    var values = new StringBuilder("level: " + random.nextInt(3 * Dataset.FILTERED_LEVEL));
    for (String field : schemas.addedFields(dataset)) {
      values.append(", %s: \"value%d\"".formatted(field, random.nextInt(1000)));
    }
    if (dataset == Dataset.CUSTOMER) {
      values.append(", photo: \"%08x\"".formatted(random.nextInt()));
    }
    return values.toString();
  }

  private List<JsonNode> shuffled(Dataset dataset, String arguments) throws InterruptedException {
    Map<String, JsonNode> byName = new TreeMap<>();
    node.owner()
        .graphql(
            "{ all: %s%s { _docID name level } }".formatted(dataset.collection, arguments),
            Map.of())
        .path("all")
        .forEach(document -> byName.put(document.path("name").asText(), document));
    List<JsonNode> documents = new ArrayList<>(byName.values());
    Collections.shuffle(documents, random);
    return documents;
  }

  private void update(Dataset dataset, JsonNode document, String values)
      throws InterruptedException {
    mutate(
        "update_%s(docID: %s, input: {%s})"
            .formatted(dataset.collection, document.path("_docID"), values));
  }

  private JsonNode mutate(String mutation) throws InterruptedException {
    JsonNode changed =
        node.owner()
            .graphql("mutation { changed: " + mutation + " { _docID } }", Map.of())
            .path("changed");
    assertThat(changed).as(mutation).hasSize(1);
    return changed.path(0);
  }

  private void relate(String method, JsonNode book) throws Exception {
    call(
        method,
        "/acp/document/relationship",
        Map.of(
            "CollectionName",
            "Book",
            "DocID",
            book.path("_docID"),
            "Relation",
            "reader",
            "TargetActor",
            node.sourceIdentity().did()));
  }

  private void call(String method, String path, Map<String, ?> body) throws Exception {
    node.owner().call(method, path, JSON.writeValueAsBytes(body));
  }
}
