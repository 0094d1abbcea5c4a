package io.defradb.http.endpoint.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.HttpCall;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import java.util.List;

/**
 * Defines the JSON request body of the HTTP endpoints for backup export and import, and validates
 * it.
 */
final class BackupRequestBody {
  static final JsonShape SHAPE =
      JsonShape.of("client.BackupConfig")
          .text("filepath")
          .text("format")
          .flag("pretty")
          .flag("progress")
          .flag("history")
          .flag("valuesOnly")
          .flag("partial")
          .flag("types")
          .text("upload")
          .flag("warnings")
          .texts("collections");

  /** The Go client always sends exactly these members, with empty values for the unset ones. */
  private static final List<String> GO_MEMBERS =
      List.of("filepath", "format", "pretty", "collections");

  private BackupRequestBody() {}

  /**
   * Returns the body of a request.
   *
   * @throws DefraException INVALID_ARGUMENT if it has an unknown format or selects no collection
   */
  static JsonMembers read(HttpCall call) {
    JsonMembers body = call.bodyJson(SHAPE);
    boolean isGoClient =
        body.object().size() == GO_MEMBERS.size()
            && GO_MEMBERS.stream().allMatch(body.object()::has);
    String format = body.text("format");
    if (!format.equalsIgnoreCase("json")
        && isGiven(body, "format")
        && !(isGoClient && format.isEmpty())) {
      throw invalid("invalid export format: the only format is json");
    }
    List<String> collections = body.texts("collections");
    if (collections.contains("")
        || (collections.isEmpty() && isGiven(body, "collections") && !isGoClient)) {
      throw invalid("collections must have names: omit it to export all collections");
    }
    if (body.flag("history") && body.flag("valuesOnly")) {
      throw invalid("--history and --values-only exclude each other");
    }
    return body;
  }

  private static boolean isGiven(JsonMembers body, String name) {
    return !body.get(name).isMissingNode();
  }

  private static DefraException invalid(String text) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text);
  }

  static String path(JsonMembers body) {
    String path = body.text("filepath");
    if (path.indexOf('\0') >= 0) {
      throw invalid("invalid file path");
    }
    return path;
  }
}
