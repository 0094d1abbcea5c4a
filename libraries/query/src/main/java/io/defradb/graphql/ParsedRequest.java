package io.defradb.graphql;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.request.Request;
import java.util.List;

/**
 * The result of parsing a GraphQL request: an executable request, a finished introspection
 * response, or a list of errors.
 */
public sealed interface ParsedRequest {

  /** A request to execute. Equal texts return the same object until the catalog changes. */
  record Executable(Request request) implements ParsedRequest {}

  /**
   * The response to an introspection query.
   *
   * @param dataJson the JSON object for {@code data}
   */
  record IntrospectionResult(Bytes dataJson) implements ParsedRequest {}

  /**
   * An invalid request.
   *
   * @param messages at least one message; each becomes an entry of {@code errors}
   */
  record Invalid(List<String> messages) implements ParsedRequest {
    public Invalid {
      messages = List.copyOf(messages);
    }
  }

  /** Returns the request to execute; throws INVALID_REQUEST if there is none. */
  default Request asked() {
    return switch (this) {
      case Executable(Request request) -> request;
      case Invalid(List<String> messages) ->
          throw new DefraException(ErrorCode.INVALID_REQUEST, String.join("\n", messages));
      case IntrospectionResult _ ->
          throw new DefraException(
              ErrorCode.INVALID_REQUEST, "an introspection query cannot be executed");
    };
  }
}
