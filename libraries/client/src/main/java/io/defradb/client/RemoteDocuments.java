package io.defradb.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.ChangeReader;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import io.defradb.objects.spi.StoredType;
import io.defradb.objects.spi.TransactionScope;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives typed collections access to a node. An interrupt fails a call with UNAVAILABLE, and stays
 * set.
 *
 * @param transaction {@code null} = that of the calling thread, if it has one
 */
record RemoteDocuments(DefraClient client, @Nullable RemoteTransaction transaction)
    implements DocumentStore {
  private static final int SELECTIONS_MAX = 2_000;

  @Override
  public Optional<StoredType> describe(String collection) {
    JsonNode found = client.parse(call("GET", "/collections?name=" + collection, null));
    return found.isEmpty() ? Optional.empty() : Optional.of(describe(found.get(0)));
  }

  private static StoredType describe(JsonNode description) {
    List<String> key = new ArrayList<>();
    description.at("/version/Key").forEach(field -> key.add(field.asText()));
    var type = StoredType.withKey(key);
    description.at("/version/Decimals").forEach(field -> type.decimals().add(field.asText()));
    for (JsonNode field : description.at("/schema/Fields")) {
      FieldKind kind = FieldKind.byNumber(field.path("Kind").asInt());
      if (kind != null) {
        type.addField(
            field.path("Name").asText(),
            kind,
            CrdtType.byNumber(field.path("Typ").asInt()).filter(CrdtType::isCounter).isPresent());
      }
    }
    description
        .at("/version/Indexes")
        .forEach(index ->
            type.addIndex(
                index.path("Fields").findValuesAsText("Name"), index.path("Unique").asBoolean()));
    return type;
  }

  @Override
  public void addSchema(String sdl) {
    call("POST", "/schema", sdl.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void createIndex(String collection, String field, boolean isUnique) {
    call(
        "POST",
        "/collections/" + collection + "/indexes",
        RequestValues.toJson(Map.of("Fields", List.of(Map.of("Name", field)), "Unique", isUnique)));
  }

  @Override
  public Map<?, ?> query(String request, Map<String, ?> variables) {
    byte[] body =
        call(
            "POST",
            "/graphql",
            RequestValues.toJson(Map.of("query", request, "variables", variables)));
    if (JsonText.parse(body) instanceof Map<?, ?> response
        && response.get("errors") == null
        && response.get("data") instanceof Map<?, ?> data) {
      return data;
    }
    throw new DefraException(
        ErrorCode.INVALID_REQUEST,
        String.join("\n", client.parse(body).findValuesAsText("message")));
  }

  @Override
  public Optional<Row> find(
      String collection, Map<String, Value> key, Map<String, FieldKind> fields) {
    return only(Row.select(this, collection, fields, Row.filterOf(key), "limit: 2"));
  }

  @Override
  public List<Optional<Row>> findAll(
      String collection, List<Map<String, Value>> keys, Map<String, FieldKind> fields) {
    List<Optional<Row>> found = new ArrayList<>();
    int perRequest = Math.max(1, SELECTIONS_MAX / (fields.size() + 8));
    while (found.size() < keys.size()) {
      Map<String, Object> filters = new LinkedHashMap<>();
      keys.subList(found.size(), Math.min(keys.size(), found.size() + perRequest))
          .forEach(key -> filters.put("k" + filters.size(), Row.filterOf(key)));
      String variables =
          filters.keySet().stream()
              .map(it -> "$" + it + ": " + collection + "FilterArg")
              .collect(Collectors.joining(" "));
      String selections =
          filters.keySet().stream()
              .map(it ->
                  "%1$s: %2$s(filter: $%1$s, limit: 2) { _docID %3$s }"
                      .formatted(it, collection, String.join(" ", fields.keySet())))
              .collect(Collectors.joining(" "));
      Map<?, ?> data = query("query(" + variables + ") { " + selections + " }", filters);
      for (String alias : filters.keySet()) {
        found.add(
            only(
                ((List<?>) Objects.requireNonNull(data.get(alias)))
                    .stream().map(row -> Row.of((Map<?, ?>) row, fields)).toList()));
      }
    }
    return found;
  }

  /**
   * Only a mutation tells an evicted key from a missing key. It matches nothing in this
   * transaction.
   */
  @Override
  public void requireNotEvicted(String collection, Map<String, Value> key) {
    var withoutWrites =
        new RemoteDocuments(
            client,
            new RemoteTransaction(Objects.requireNonNull(current()).id(), new TransactionScope()));
    try {
      withoutWrites.query(
          "mutation($key: %1$sFilterArg) { update_%1$s(filter: $key, input: {}) { _docID } }"
              .formatted(collection),
          Map.of("key", Row.filterOf(key)));
    } catch (DefraException rejected) {
      String message = String.valueOf(rejected.getMessage());
      throw message.contains("was evicted")
          ? new DefraException(ErrorCode.DOCUMENT_EVICTED, message)
          : rejected;
    }
  }

  private static Optional<Row> only(List<Row> rows) {
    if (rows.size() > 1) {
      throw new DefraException(
          ErrorCode.UNIQUE_VIOLATION,
          "several documents have this key: delete all but one",
          "DocID",
          rows.get(0).docId(),
          "OtherDocID",
          rows.get(1).docId());
    }
    return rows.stream().findFirst();
  }

  @Override
  public void save(String collection, List<Map<String, Value>> documents, boolean isUpsert) {
    byte[] body =
        new JsonWriter()
            .value(new Value.Items(documents.stream().map(RemoteDocuments::object).toList()))
            .toBytes();
    var flags = new StringJoiner("&", "?", "").setEmptyValue("");
    if (isUpsert) {
      flags.add("upsert=true");
    }
    if (scope().filter(it -> it.hasQueried(collection)).isPresent()) {
      flags.add("exclusive=true");
    }
    call("POST", "/collections/" + collection + flags, body);
  }

  @Override
  public void update(String collection, String docId, Map<String, Value> changes) {
    call(
        "PATCH",
        "/collections/" + collection + "/" + docId,
        new JsonWriter().value(object(changes)).toBytes());
  }

  private static Value object(Map<String, Value> values) {
    return new Value.Fields(new TreeMap<>(values));
  }

  @Override
  public void delete(String collection, String docId) {
    call("DELETE", "/collections/" + collection + "/" + docId, null);
  }

  @Override
  public <R extends @Nullable Object> R transact(Function<DocumentStore, R> work) {
    RemoteTransaction outer = current();
    if (outer != null) {
      return join(outer, work);
    }
    String id = client.parse(call("POST", "/tx", null)).path("id").asText();
    var begun = new RemoteTransaction(id, new TransactionScope());
    try {
      R result = join(begun, work);
      begun.scope().requireComplete();
      call("POST", "/tx/" + id, null);
      return result;
    } catch (RuntimeException | Error failure) {
      discard(id, failure);
      begun.scope().restoreTypes(failure);
      throw failure;
    }
  }

  private <R extends @Nullable Object> R join(
      RemoteTransaction joined, Function<DocumentStore, R> work) {
    var documents = new RemoteDocuments(client, joined);
    return client
        .transactions()
        .run(joined, () -> joined.scope().nest(() -> work.apply(documents)));
  }

  private @Nullable RemoteTransaction current() {
    return transaction == null ? client.transactions().current() : transaction;
  }

  @Override
  public Optional<TransactionScope> joined() {
    return transaction == null
        ? Optional.ofNullable(current()).map(RemoteTransaction::scope)
        : Optional.empty();
  }

  @Override
  public Optional<TransactionScope> scope() {
    return Optional.ofNullable(current()).map(RemoteTransaction::scope);
  }

  private void discard(String id, Throwable cause) {
    try {
      call("DELETE", "/tx/" + id, null);
    } catch (DefraException failure) {
      cause.addSuppressed(failure); // the node discards an idle transaction by itself
    }
  }

  @Override
  public ChangeReader changes(String collection, boolean isOfConflicts) {
    if (transaction != null) {
      throw new IllegalStateException("a collection of a transaction cannot have listeners");
    }
    var reader = new RemoteChanges(this, collection, isOfConflicts);
    client.readers().add(reader);
    return reader;
  }

  @Override
  public ChangeReader conflictsToMerge(String collection) {
    ChangeReader reader = changes(collection, true);
    client.readers().addResolver(reader, collection);
    return reader;
  }

  @Override
  public boolean isMerging(String collection) {
    return client.readers().hasResolver(collection);
  }

  byte[] call(String method, String path, byte @Nullable [] body) {
    try {
      return client.call(current(), method, path, body);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new DefraException(
          ErrorCode.UNAVAILABLE,
          "the thread was interrupted before the node responded",
          interrupted);
    }
  }
}
