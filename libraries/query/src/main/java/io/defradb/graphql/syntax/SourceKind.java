package io.defradb.graphql.syntax;

import io.defradb.error.ErrorCode;

/**
 * Specifies whether a GraphQL text is parsed as a request, as SDL or as a single literal. The kind
 * determines the name of the source in syntax errors, and their error code.
 */
enum SourceKind {
  REQUEST("GraphQL request", ErrorCode.INVALID_REQUEST),
  SDL("GraphQL", ErrorCode.INVALID_SCHEMA),
  /** A single literal, such as a filter outside of a request. */
  LITERAL("GraphQL", ErrorCode.INVALID_ARGUMENT);

  private final String title;
  private final ErrorCode code;

  SourceKind(String title, ErrorCode code) {
    this.title = title;
    this.code = code;
  }

  String title() {
    return title;
  }

  ErrorCode code() {
    return code;
  }
}
