package io.defradb.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.EscapedHalfSurrogates;
import io.defradb.json.JsonDecoder;
import io.defradb.json.JsonTrees;
import io.defradb.json.PackingNodeFactory;
import io.defradb.json.SignedZeros;
import io.defradb.text.HalfSurrogates;
import io.defradb.v019.json.GoJsonWording;
import io.defradb.v019.json.JsonErrorExplainer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Parses the JSON bodies of incoming HTTP requests. Member names are case-insensitive, errors have
 * the texts of Go's {@code encoding/json}.
 */
public final class JsonBody {
  /** Checks values in bodies. */
  public static final JsonDecoder DECODER = GoJsonWording.decoder(ErrorCode.INVALID_JSON);

  private static final int DEPTH_MAX = 1000;

  private static final JsonFactory PARSERS =
      JsonFactory.builder()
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
   * @throws DefraException INVALID_JSON
   */
  public static JsonNode parse(byte[] json) {
    try (var parser = new SignedZeros(new EscapedHalfSurrogates(PARSERS.createParser(json)))) {
      JsonNode node = TREES.read(parser);
      if (node == null) {
        throw new DefraException(ErrorCode.INVALID_JSON, JsonErrorExplainer.CUT_SHORT);
      }
      return node;
    } catch (IOException notJson) {
      byte[] escaped = HalfSurrogates.escapeJson(json); // member names can contain them, too
      if (escaped != json) {
        return parse(escaped);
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
