package io.defradb.graphql.parse;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Creates the INVALID_REQUEST exceptions for GraphQL requests that pass type validation but break a
 * rule that GraphQL types cannot express.
 */
final class RequestErrors {
  private RequestErrors() {}

  static DefraException of(String text) {
    return new DefraException(ErrorCode.INVALID_REQUEST, text);
  }

  static DefraException of(String text, String key, Object value) {
    return new DefraException(ErrorCode.INVALID_REQUEST, text, key, value);
  }
}
