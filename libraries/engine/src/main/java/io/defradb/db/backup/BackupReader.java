package io.defradb.db.backup;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonType;
import io.defradb.json.JsonWording;
import io.defradb.json.SignedZeros;
import io.defradb.text.TextPosition;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A streaming parser that reads the documents of a JSON backup, one at a time. Throws INVALID_JSON
 * for any other content.
 */
final class BackupReader implements AutoCloseable {
  /** Reads strings of any length and all digits of numbers. Rejects repeated keys. */
  static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxStringLength(Integer.MAX_VALUE)
                          .maxNameLength(Integer.MAX_VALUE)
                          .build())
                  .build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .build();

  private final InputStream in;
  private final Consumer<String> onCollection;
  private final JsonWording wording;
  private @Nullable JsonParser parser;
  private @Nullable String collection;
  private boolean isAtEnd;

  /**
   * Creates a reader.
   *
   * @param in is closed with the reader
   * @param onCollection receives the name of each collection before its documents; may throw
   * @param wording words the errors
   */
  BackupReader(InputStream in, Consumer<String> onCollection, JsonWording wording) {
    this.in = in;
    this.onCollection = onCollection;
    this.wording = wording;
  }

  /** Returns the next document, or {@code null} after the last one. */
  @Nullable BackupDocument next() throws IOException {
    JsonParser json = advance();
    if (json == null) {
      return null;
    }
    int line = json.currentTokenLocation().getLineNr();
    return BackupDocument.of(Objects.requireNonNull(collection), document(json), line, position());
  }

  /**
   * Returns how much of the file has been read, in bytes, or in characters if the encoding provides
   * no byte count.
   */
  long position() {
    return parser == null
        ? 0
        : Math.max(
            parser.currentLocation().getByteOffset(), parser.currentLocation().getCharOffset());
  }

  /**
   * Returns the next document with only its DocIDs, after checking the syntax of the rest; {@code
   * null} after the last one.
   */
  @Nullable BackupDocument nextIds() throws IOException {
    JsonParser json = advance();
    if (json == null) {
      return null;
    }
    String of = Objects.requireNonNull(collection);
    int line = json.currentTokenLocation().getLineNr();
    if (json.currentToken() != JsonToken.START_OBJECT) {
      return BackupDocument.of(of, document(json), line, position());
    }
    try {
      ObjectNode ids = MAPPER.createObjectNode();
      while (token(json) != JsonToken.END_OBJECT) {
        String member = json.currentName();
        if (token(json) == JsonToken.VALUE_STRING && BackupDocument.isId(member)) {
          ids.put(member, json.getText());
        } else {
          json.skipChildren();
        }
      }
      return BackupDocument.of(of, ids, line, position());
    } catch (JacksonException | EOFException broken) {
      throw undecodable(reason(broken, "unexpected EOF"));
    }
  }

  /**
   * Returns the parser at the first token of the next document, or {@code null} after the last one.
   */
  private @Nullable JsonParser advance() throws IOException {
    try {
      JsonParser json = parser;
      if (json == null) {
        json = new SignedZeros(MAPPER.createParser(in));
        parser = json;
        require(token(json), JsonToken.START_OBJECT, "expected JSON object");
      }
      while (!isAtEnd) {
        if (collection == null) {
          if (token(json) == JsonToken.END_OBJECT) {
            requireEnd(json);
            isAtEnd = true;
            break;
          }
          if (List.of(ExportedTypes.KEY, JsonHistory.KEY).contains(json.currentName())) {
            require(token(json), JsonToken.START_OBJECT, "expected JSON object");
            json.skipChildren();
            continue;
          }
          collection = json.currentName();
          onCollection.accept(collection);
          require(token(json), JsonToken.START_ARRAY, "expected JSON array");
        }
        if (token(json) != JsonToken.END_ARRAY) {
          return json;
        }
        collection = null;
      }
      return null;
    } catch (JacksonException | EOFException broken) {
      throw new DefraException(ErrorCode.INVALID_JSON, reason(broken, "EOF"));
    }
  }

  private static void requireEnd(JsonParser json) throws IOException {
    boolean hasMore;
    try {
      hasMore = json.nextToken() != null;
    } catch (JacksonException notJson) {
      hasMore = true;
    }
    if (hasMore) {
      throw new DefraException(
          ErrorCode.INVALID_JSON,
          "unexpected text after the export" + place(json.currentTokenLocation()));
    }
  }

  private ObjectNode document(JsonParser parser) throws IOException {
    JsonNode document;
    try {
      document = MAPPER.readTree(parser);
    } catch (JacksonException | EOFException broken) {
      throw undecodable(reason(broken, "unexpected EOF"));
    } catch (NumberFormatException beyondAnyNumber) {
      throw undecodable(wording.tooLarge() + place(parser.currentTokenLocation()));
    }
    if (document instanceof ObjectNode object) {
      return object;
    }
    if (document == null || document.isNull()) {
      return MAPPER.createObjectNode();
    }
    throw undecodable(wording.wrongType(document, JsonType.Simple.OBJECT, null));
  }

  private static DefraException undecodable(String fault) {
    return new DefraException(ErrorCode.INVALID_JSON, "failed to decode JSON: " + fault);
  }

  /** Returns the message for an error of the parser, with the position unless it is the end. */
  private String reason(IOException broken, String atEnd) {
    String fault = fault(broken, atEnd);
    if (fault.equals(atEnd) || !(broken instanceof JacksonException json)) {
      return fault;
    }
    return fault + place(json.getLocation());
  }

  private static String place(@Nullable JsonLocation at) {
    return at == null ? "" : TextPosition.of(at.getLineNr(), at.getColumnNr());
  }

  private String fault(IOException broken, String atEnd) {
    String found =
        broken instanceof JacksonException json
            ? String.valueOf(json.getOriginalMessage())
            : "Unexpected end-of-input";
    if (found.startsWith("Unexpected end-of-input")) {
      return found.contains(" in ") ? "unexpected EOF" : atEnd;
    }
    if (found.startsWith("Invalid UTF-8")) {
      return "not valid UTF-8, probably saved in another encoding such as Windows-1252";
    }
    if (found.startsWith("Duplicate field")) {
      return "a key occurs twice in one object: " + found.substring(0, found.indexOf(" for `"));
    }
    if (found.startsWith("Non-standard token")) {
      return "JSON has no NaN and no infinity";
    }
    return wording.malformed(found);
  }

  private static JsonToken token(JsonParser parser) throws IOException {
    JsonToken token = parser.nextToken();
    if (token == null) {
      throw new DefraException(ErrorCode.INVALID_JSON, "EOF");
    }
    return token;
  }

  private static void require(@Nullable JsonToken found, JsonToken wanted, String text) {
    if (found != wanted) {
      throw new DefraException(ErrorCode.INVALID_JSON, text);
    }
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
