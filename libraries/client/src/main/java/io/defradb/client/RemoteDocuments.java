package io.defradb.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.document.JsonText;
import io.defradb.document.JsonWriter;
import io.defradb.document.Value;
import io.defradb.document.ValueConverter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.objects.spi.ChangeReader;
import io.defradb.objects.spi.DocumentStore;
import io.defradb.objects.spi.Row;
import io.defradb.objects.spi.StoredType;
import io.defradb.objects.spi.TransactionScope;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives typed collections access to a node. An interrupt fails a call with UNAVAILABLE, and stays
 * set.
 *
 * @param transaction {@code null} = that of the calling thread, if it has one
 */
record RemoteDocuments(DefraClient client, @Nullable RemoteTransaction transaction)
    implements DocumentStore {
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
        .forEach(
            index ->
                type.addIndex(
                    index.path("Fields").findValuesAsText("Name"),
                    index.path("Unique").asBoolean()));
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
    Map<String, Object> filter = new HashMap<>();
    key.forEach(
        (name, value) ->
            filter.put(name, Collections.singletonMap("_eq", ValueConverter.input(value))));
    List<Row> rows = Row.select(this, collection, fields, filter, "limit: 2");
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
    call("POST", "/collections/" + collection + (isUpsert ? "?upsert=true" : ""), body);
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
