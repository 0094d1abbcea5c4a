package io.defradb.http.endpoint.ingest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.defradb.db.ingest.ClientBatch;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import io.defradb.v019.json.JsonBody;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Parses the JSON body of {@code POST /api/v0/ingest/client}. Objects of field values are copied as
 * bytes, because only their collection knows the types. For one body.
 */
final class ClientBatchParser {
  private static final JsonFactory FACTORY =
      JsonFactory.builder().disable(JsonFactory.Feature.CHARSET_DETECTION).build();

  private final byte[] body;
  private final JsonParser json;

  private ClientBatchParser(byte[] body, JsonParser json) {
    this.body = body;
    this.json = json;
  }

  /**
   * Parses a batch.
   *
   * @throws DefraException INVALID_JSON, INVALID_ARGUMENT, TOO_LARGE
   */
  static ClientBatch parse(byte[] body) {
    try (JsonParser json = FACTORY.createParser(body)) {
      return new ClientBatchParser(body, json).batch();
    } catch (IOException notJson) {
      JsonBody.parse(body); // throws an error that names the cause
      throw new DefraException(ErrorCode.INVALID_JSON, "invalid JSON", notJson);
    }
  }

  private ClientBatch batch() throws IOException {
    String client = "";
    long number = -1;
    List<ClientBatch.Write> writes = List.of();
    json.nextToken();
    require(JsonToken.START_OBJECT, "body");
    var members = new MemberNames(json);
    for (String name = members.next(); name != null; name = members.next()) {
      switch (name) {
        case "client" -> client = require(JsonToken.VALUE_STRING, name).getText();
        case "batch" -> number = require(JsonToken.VALUE_NUMBER_INT, name).getLongValue();
        case "operations" -> writes = writes();
        default -> throw invalid("unknown field", name);
      }
    }
    if (json.nextToken() != null) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "batch has text after its end");
    }
    return new ClientBatch(client, number, Bytes.wrap(Sha256.hash(body)), writes);
  }

  private List<ClientBatch.Write> writes() throws IOException {
    require(JsonToken.START_ARRAY, "operations");
    List<ClientBatch.Write> writes = new ArrayList<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (writes.size() == ClientBatch.WRITES_MAX) {
        throw new DefraException(
            ErrorCode.TOO_LARGE, "too many operations in a batch", "Max", ClientBatch.WRITES_MAX);
      }
      writes.add(write());
    }
    return writes;
  }

  private ClientBatch.Write write() throws IOException {
    require(JsonToken.START_OBJECT, "operation");
    Map<String, String> texts = new HashMap<>();
    Map<String, Bytes> objects = new HashMap<>();
    var members = new MemberNames(json);
    for (String name = members.next(); name != null; name = members.next()) {
      switch (name) {
        case "op", "collection", "docID" ->
            texts.put(name, require(JsonToken.VALUE_STRING, name).getText());
        case "key", "document", "expected", "increments" -> objects.put(name, object(name));
        default -> throw invalid("unknown field", name);
      }
    }
    if (texts.containsKey("docID") && objects.containsKey("key")) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "an operation names its document by key or by docID");
    }
    String op = required(texts, "op");
    ClientBatch.Action action =
        switch (op) {
          case "upsert" -> new ClientBatch.Upsert(required(objects, "key"));
          case "update" -> new ClientBatch.Update(required(texts, "docID"));
          case "delete" -> new ClientBatch.Delete(required(texts, "docID"));
          default -> throw invalid("unknown operation", op);
        };
    if (action instanceof ClientBatch.Delete && !objects.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "a delete must not have values");
    }
    return new ClientBatch.Write(
        action,
        required(texts, "collection"),
        objects.get("document"),
        objects.get("expected"),
        objects.get("increments"));
  }

  private Bytes object(String name) throws IOException {
    int from = (int) require(JsonToken.START_OBJECT, name).currentTokenLocation().getByteOffset();
    int to = (int) json.skipChildren().currentLocation().getByteOffset();
    return Bytes.wrap(Arrays.copyOfRange(body, from, to));
  }

  private JsonParser require(JsonToken token, String name) {
    if (json.currentToken() != token) {
      throw invalid("field has the wrong type", name);
    }
    return json;
  }

  private static <T> T required(Map<String, T> fields, String name) {
    T value = fields.get(name);
    if (value == null) {
      throw invalid("field is missing", name);
    }
    return value;
  }

  private static DefraException invalid(String text, String name) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text, "Name", name);
  }
}
