package io.defradb.replication.protocol.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.ddl.SchemaOffer;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonTrees;
import io.defradb.multiformats.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the JSON messages of the schema protocol. */
final class SchemaMessages {
  static final String PROTOCOL = "/defradb-jvm/schema/1.0.0";
  static final int REQUEST_BYTES_MAX = 64 << 10;
  static final int RESPONSE_BYTES_MAX = 16 << 20;

  /** The limit of browser peers, which do not ask for the compact form. */
  private static final int PLAIN_RESPONSE_BYTES_MAX = 4 << 20;

  private static final int DEFINITION_BYTES_MIN = 512;
  private static final int KNOWN_MAX = 500;

  static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The errors that a response can report. */
  static final Set<ErrorCode> ERRORS =
      Set.of(
          ErrorCode.COLLECTION_NOT_FOUND,
          ErrorCode.FORBIDDEN,
          ErrorCode.INVALID_ARGUMENT,
          ErrorCode.TOO_LARGE);

  private SchemaMessages() {}

  /**
   * A request for types.
   *
   * @param known the versions that the requester has with their predecessors; {@code null} if it
   *     does not read the compact form
   */
  record Request(List<String> collections, @Nullable List<String> known) {}

  static Bytes request(List<String> collections, List<String> known) {
    var json = new JsonWriter().beginObject().name("Collections").beginArray();
    collections.forEach(json::string);
    json.endArray().name("Known").beginArray();
    known.stream().limit(KNOWN_MAX).forEach(json::string);
    return limited(json.endArray().endObject(), REQUEST_BYTES_MAX);
  }

  static Request readRequest(Bytes message) {
    JsonNode request = parse(message);
    return new Request(
        texts(request.path("Collections")),
        request.has("Known") ? texts(request.path("Known")) : null);
  }

  static Bytes response(SchemaOffer offer, Request request) {
    var json = new JsonWriter().beginObject().name("Definitions");
    List<String> known = request.known();
    if (known != null) {
      offer.without(Set.copyOf(known)).writeCompactDefinitions(json);
    } else if (offer.versions().size() > PLAIN_RESPONSE_BYTES_MAX / DEFINITION_BYTES_MIN) {
      throw tooLarge(PLAIN_RESPONSE_BYTES_MAX);
    } else {
      offer.writeDefinitions(json);
    }
    json.name("Omitted").beginArray();
    offer.omitted().forEach(json::string);
    return limited(
        json.endArray().endObject(), known == null ? PLAIN_RESPONSE_BYTES_MAX : RESPONSE_BYTES_MAX);
  }

  static Bytes error(DefraException error) {
    var json = new JsonWriter().beginObject().name("Code").string(error.code().name());
    return Bytes.wrap(
        json.name("Error").string(String.valueOf(error.getMessage())).endObject().toBytes());
  }

  /** Returns the offer of a response, or throws its error. */
  static SchemaOffer readResponse(Bytes message) {
    JsonNode response = parse(message);
    for (ErrorCode code : ERRORS) {
      if (code.name().equals(response.path("Code").asText())) {
        throw new DefraException(code, response.path("Error").asText());
      }
    }
    if (!response.path("Definitions").isArray()) {
      throw malformed();
    }
    return SchemaOffer.read(response.path("Definitions"), texts(response.path("Omitted")));
  }

  private static Bytes limited(JsonWriter json, int bytesMax) {
    if (json.length() > bytesMax) {
      throw tooLarge(bytesMax);
    }
    return Bytes.wrap(json.toBytes());
  }

  private static DefraException tooLarge(int bytesMax) {
    return new DefraException(
        ErrorCode.TOO_LARGE,
        "the types do not fit into one message: name fewer collections",
        "MaxBytes",
        bytesMax);
  }

  private static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(text -> texts.add(text.asText()));
    return texts;
  }

  private static JsonNode parse(Bytes message) {
    try {
      return JsonTrees.parse(message.unsafeArray());
    } catch (IOException notJson) {
      throw malformed();
    }
  }

  private static DefraException malformed() {
    return new DefraException(ErrorCode.PEER_FAULT, "the peer's message about types is malformed");
  }
}
