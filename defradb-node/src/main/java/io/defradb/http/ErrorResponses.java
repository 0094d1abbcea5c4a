package io.defradb.http;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Converts the node's exceptions and error codes to HTTP error responses with a status and a JSON
 * body.
 */
public final class ErrorResponses {
  private ErrorResponses() {}

  /**
   * Converts an error. If a retry may succeed, the plain form includes the code, too: clients take
   * a text alone for a permanent rejection. A conflict has no code, because its response is the
   * reference's and clients recognize it by its text.
   */
  public static Response of(DefraException failure, Operation.ErrorForm form) {
    boolean hasStatus =
        switch (failure.code()) {
          case BUSY, TOO_LARGE, FOREIGN_PAGE, MISSING_ROLE -> true;
          default -> failure.code().isStoreFailure();
        };
    if (hasStatus) {
      return coded(status(failure.code()), failure.getMessage(), failure.code());
    }
    return switch (form) {
      case PLAIN ->
          failure.code().category().isRetryable() && failure.code() != ErrorCode.TXN_CONFLICT
              ? coded(400, failure.getMessage(), failure.code())
              : plain(400, failure.getMessage());
      case CODED -> coded(status(failure.code()), failure.getMessage(), failure.code());
    };
  }

  public static Response of(LoginException rejection) {
    return coded(rejection.status(), rejection.getMessage(), rejection.code());
  }

  /** Asks for a login. A client needs the node's DID to create a token for this node alone. */
  public static Response loginRequired(String nodeDid) {
    var json = new JsonWriter().beginObject();
    json.name("error")
        .string(
            "authentication required: send a token, an API key or a client certificate. A node without an owner has its administrator's key in admin.key in its root directory");
    json.name("code").string(ErrorCode.FORBIDDEN.name()).name("DID").string(nodeDid);
    return Response.json(401, json.endObject());
  }

  public static Response busy() {
    return coded(503, "the node is busy, try again", ErrorCode.BUSY);
  }

  public static Response tooLarge(long bytesMax) {
    return coded(
        413,
        "request body is larger than the node accepts. MaxBytes: " + bytesMax,
        ErrorCode.TOO_LARGE);
  }

  public static Response needsTooMuch(long bytes, long bytesMax) {
    return coded(
        413,
        "request needs more memory than the node has for requests, send less at a time. Bytes: "
            + bytes
            + ", MaxBytes: "
            + bytesMax,
        ErrorCode.TOO_LARGE);
  }

  public static Response unexpected(String requestId) {
    return coded(500, "internal error. RequestID: " + requestId, ErrorCode.INTERNAL);
  }

  static Response plain(int status, String message) {
    var json = new JsonWriter();
    json.beginObject().name("error").string(message).endObject();
    return Response.json(status, json);
  }

  private static Response coded(int status, String message, ErrorCode code) {
    var json = new JsonWriter();
    json.beginObject().name("error").string(message).name("code").string(code.name()).endObject();
    return Response.json(status, json);
  }

  private static int status(ErrorCode code) {
    return switch (code.category()) {
      case NOT_FOUND -> 404;
      case INVALID -> 400;
      case REFUSED -> 409;
      case GONE -> 410;
      case FORBIDDEN -> 403;
      case TOO_LARGE -> 413;
      case RETRY -> code == ErrorCode.TXN_CONFLICT ? 409 : 503;
      case INTERNAL -> 500;
    };
  }
}
