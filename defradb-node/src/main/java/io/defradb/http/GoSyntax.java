package io.defradb.http;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;

/**
 * Parses boolean HTTP query parameters with the rules and error messages of Go's {@code
 * strconv.ParseBool}.
 */
final class GoSyntax {
  private GoSyntax() {}

  static boolean parseBool(String parameter, String text) {
    return switch (text) {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default ->
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "strconv.ParseBool: parsing \""
                  + text
                  + "\": invalid syntax; give true or false for "
                  + parameter);
    };
  }
}
