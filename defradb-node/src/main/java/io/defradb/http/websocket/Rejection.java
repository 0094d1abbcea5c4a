package io.defradb.http.websocket;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.http.Response;
import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The content of an HTTP error response, for a client that receives no status.
 *
 * @param code the name of the error; empty = none
 */
record Rejection(int status, String message, String code) {
  static Rejection of(Response response) {
    if (!(response instanceof Response.Buffered body)) {
      return new Rejection(
          response.status(), "the request failed with status " + response.status(), "");
    }
    byte[] bytes = Arrays.copyOf(body.bytes(), body.length());
    try {
      JsonNode json = JsonTrees.parse(bytes);
      return new Rejection(body.status(), json.path("error").asText(), json.path("code").asText());
    } catch (IOException plainText) {
      return new Rejection(body.status(), new String(bytes, StandardCharsets.UTF_8).strip(), "");
    }
  }

  boolean isOfLogin() {
    return status == 401 || status == 403;
  }

  /** Returns the code for a connection whose initialisation was rejected. */
  CloseCode closeCode() {
    if (isOfLogin()) {
      return CloseCode.FORBIDDEN;
    }
    if (status == 429 || status == 503) {
      return CloseCode.TRY_AGAIN_LATER;
    }
    return status < 500 ? CloseCode.BAD_REQUEST : CloseCode.INTERNAL_ERROR;
  }
}
