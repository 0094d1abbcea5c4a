package io.defradb.http.endpoint.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;

/**
 * Defines the JSON request body of the HTTP endpoints for backup export and import, and extracts
 * and validates its file path.
 */
final class BackupRequestBody {
  static final JsonShape SHAPE =
      JsonShape.of("client.BackupConfig")
          .text("filepath")
          .text("format")
          .flag("pretty")
          .flag("progress")
          .flag("history")
          .flag("types")
          .text("upload")
          .flag("warnings")
          .texts("collections");

  private BackupRequestBody() {}

  static String path(JsonMembers body) {
    String path = body.text("filepath");
    if (path.indexOf('\0') >= 0) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid file path");
    }
    return path;
  }
}
