package io.defradb.v019.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.HalfSurrogateCheck;
import io.defradb.json.JsonDecoder;
import io.defradb.json.JsonTrees;
import io.defradb.json.PackingNodeFactory;
import io.defradb.json.SignedZeros;
import io.defradb.text.HalfSurrogates;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Parses the JSON of requests as the Go node does. Field names are case-insensitive, errors have
 * the texts of Go's {@code encoding/json}. Repeated keys are rejected, because a value would be
 * lost.
 */
public final class JsonBody {
  /** Checks values in bodies. */
  public static final JsonDecoder DECODER = GoJsonWording.decoder(ErrorCode.INVALID_JSON);

  private static final int DEPTH_MAX = 1000;

  private static final JsonFactory PARSERS =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(DEPTH_MAX)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  private static final JsonTrees TREES = JsonTrees.exact(new PackingNodeFactory());

  private JsonBody() {}

  /**
   * Reads one JSON value.
   *
   * @throws DefraException INVALID_JSON, INVALID_VALUE
   */
  public static JsonNode parse(byte[] json) {
    try (var parser = new SignedZeros(new HalfSurrogateCheck(PARSERS.createParser(json)))) {
      JsonNode node = TREES.read(parser);
      if (node == null) {
        throw new DefraException(ErrorCode.INVALID_JSON, JsonErrorExplainer.CUT_SHORT);
      }
      return node;
    } catch (IOException notJson) {
      String reason = notJson instanceof JsonParseException e ? e.getOriginalMessage() : "";
      if (reason.startsWith("Duplicate field")) {
        throw new DefraException(
            ErrorCode.INVALID_JSON, "a key occurs twice in one object: " + reason);
      }
      if (reason.contains("surrogate")) { // in a member name
        throw new DefraException(ErrorCode.INVALID_VALUE, HalfSurrogates.REJECTION);
      }
      throw new DefraException(ErrorCode.INVALID_JSON, JsonErrorExplainer.explain(json, notJson));
    } catch (NumberFormatException beyondAnyNumber) {
      throw new DefraException(ErrorCode.INVALID_JSON, DECODER.wording().tooLarge());
    }
  }

  /** Reads one JSON value from a text. */
  public static JsonNode parse(String json) {
    return parse(json.getBytes(StandardCharsets.UTF_8));
  }
}
